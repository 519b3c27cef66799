"""Reports the progress of an import."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager

from clickhouse_byoc.contract.service_status import CopyStatus
from clickhouse_byoc.operations.importing.catalog import Part, Partitions
from clickhouse_byoc.operations.importing.partitions import count_bytes, count_rows
from clickhouse_byoc.operations.services.copy_progress import COPIED_SEPARATOR, describe_copy
from clickhouse_byoc.operations.waiting import Progress, no_progress

MIN_MEASURED_S = 1.0


class Meter:
    """Bytes are those that the source stores. Within a batch, they are estimated from rows."""

    def __init__(self) -> None:
        self.progress: Progress = no_progress
        self.started_s = self.copying_since_s = time.monotonic()
        self.total_bytes = self.done_bytes = 0

    def report_to(self, progress: Progress) -> None:
        self.progress, self.started_s = progress, time.monotonic()

    def say(self, stage: str, amount: str = "") -> None:
        text = stage + COPIED_SEPARATOR + amount if amount else stage
        self.progress(text, time.monotonic() - self.started_s)

    def say_retry(self, problem: str) -> None:
        self.say(f"trying again: {problem}")

    def start(self, tables: Iterable[Partitions]) -> None:
        self.total_bytes = sum(count_bytes(parts) for each in tables for parts in each.values())
        self.copying_since_s = time.monotonic()

    @contextmanager
    def batch(
        self, table: str, partitions: Sequence[list[Part]]
    ) -> Iterator[Callable[[int], None]]:
        size, total_rows = sum(map(count_bytes, partitions)), sum(map(count_rows, partitions))

        def on_rows(rows: int) -> None:
            done = self.done_bytes + size * min(rows, total_rows) // max(total_rows, 1)
            self.say(f"copying {table}", self.describe(done))

        on_rows(0)
        yield on_rows
        self.done_bytes += size

    def describe(self, done: int) -> str:
        spent_s = time.monotonic() - self.copying_since_s
        speed = int(done / spent_s) if spent_s >= MIN_MEASURED_S else 0
        left_s = (self.total_bytes - done) // speed if speed else None
        return describe_copy(
            CopyStatus(
                bytes=done,
                total_bytes=self.total_bytes,
                tables=0,
                total_tables=0,
                bytes_per_second=speed,
                remaining_seconds=left_s,
                stopped_seconds=0,
            )
        )
