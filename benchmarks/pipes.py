"""Rows a second through a pipe, beside the same load by hand-written SQL; and the time from a
produced message to a query that sees it.

One server, Keeper, a Kafka broker and an emulated bucket run on this machine. Each time is from the
request, a Pipe object or the first statement, until the table has all rows.
"""

from __future__ import annotations

import argparse
import itertools
import os
import random
import statistics
import time
from collections.abc import Callable, Mapping
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

from clickhouse_byoc.local.clickhouse.engine import ClickHouse, provision
from tests.ingestion.pipes.broker import running_broker
from tests.ingestion.pipes.files import KEYS, Folder
from tests.ingestion.pipes.lab import Lab, running_lab
from tests.ingestion.pipes.topics import Topic
from tests.warehouses.samples import MAIN

NETWORK = "127.204.69"
COLUMNS = "(id UInt64, text String)"
MESSAGES_PER_INSERT, ROWS_PER_MB = 500_000, 9000
KAFKA_GOAL = 0.9
FILE_SETS = {10: (50, 0.8), 500: (2, 0.5)}
"""The number of files and the goal, by the megabytes of a file."""
NUMBERS = itertools.count()
Load = Callable[[str], None]
"""Starts to fill the table of this name."""


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--messages", type=int, default=3_000_000, help="0 leaves out Kafka")
    parser.add_argument("--megabytes", type=int, nargs="*", choices=FILE_SETS, default=FILE_SETS)
    parser.add_argument("--runs", type=int, default=3)
    given = parser.parse_args()
    engine = provision(os.environ, print, ClickHouse(os.environ.get("BYOC_CLICKHOUSE", "auto")))
    with TemporaryDirectory() as name, running_lab(engine, NETWORK, Path(name), {"a": MAIN}) as lab:
        for megabytes in given.megabytes:
            compare_bucket(lab, megabytes, given.runs)
        if not given.messages:
            return
        with running_broker(f"{NETWORK}.200", Path(name)) as broker:
            topic = Topic(name="load", broker=broker, server=lab["a"])
            compare_kafka(lab, topic, given.messages, given.runs)
            measure_delay(lab, Topic(name="single", broker=broker, server=lab["a"]))


def compare_bucket(lab: Lab, megabytes: int, runs: int) -> None:
    """The files are JSON Lines without compression."""
    (count, goal), each = FILE_SETS[megabytes], megabytes * ROWS_PER_MB
    folder = Folder(lab=lab, name=f"of{megabytes}")
    source, padding = folder.source(), "x" * 70
    url, login = source["bucket"]["url"], ", ".join(f"'{key}'" for key in KEYS.values())
    for number in range(count):
        ids = range(number * each, (number + 1) * each)
        lines = (f'{{"id": {n}, "text": "row {n:09} {padding}"}}\n' for n in ids)
        folder.put(f"{number}.json", "".join(lines))
    print(f"{count} files of {megabytes} MB")
    files = f"('{url}', {login}, 'JSONEachRow')"

    def select(table: str) -> None:
        lab["a"].query(f"INSERT INTO {table} SELECT * FROM s3{files}", max_download_threads=1)

    engine = f"S3Queue{files} SETTINGS mode = 'unordered'"
    loads = {
        "bucket pipe": lambda table: lab.create(table, source, KEYS),
        "S3Queue and a view": partial(queue_by_hand, lab, engine),
        "INSERT SELECT FROM s3()": select,
    }
    compare(lab, loads, count * each, runs, goal)
    lab["a"].query("SYSTEM FLUSH LOGS")
    peak = lab["a"].query(
        "SELECT formatReadableSize(max(memory_usage)) FROM system.query_log"
        f" WHERE match(query_id, '__(read|write)-') AND position(query, '/{folder.name}/')"
    )
    print(f"most memory of a query that read these files for the pipe: {peak}")


def compare_kafka(lab: Lab, topic: Topic, messages: int, runs: int) -> None:
    while topic.sent < messages:
        topic.send(min(MESSAGES_PER_INSERT, messages - topic.sent))

    def by_hand(table: str) -> None:
        """With the default interval, the last batch would wait for 7.5 seconds."""
        engine = f"Kafka('{topic.broker.address()}', '{topic.name}', '{table}', 'JSONEachRow')"
        queue_by_hand(lab, f"{engine} SETTINGS kafka_flush_interval_ms = 1000", table)

    loads = {
        "Kafka pipe": lambda table: lab.create(table, topic.source()),
        "Kafka table and a view": by_hand,
    }
    compare(lab, loads, messages, runs, KAFKA_GOAL)


def queue_by_hand(lab: Lab, engine: str, table: str) -> None:
    lab["a"].query(f"CREATE TABLE {table}_queue {COLUMNS} ENGINE = {engine}")
    lab["a"].query(
        f"CREATE MATERIALIZED VIEW {table}_view TO {table} AS FROM {table}_queue SELECT *"
    )


def compare(lab: Lab, loads: Mapping[str, Load], rows: int, runs: int, goal: float) -> None:
    """The first load is the one under test."""
    rates: dict[str, list[float]] = {name: [] for name in loads}
    for _, (name, load) in itertools.product(range(runs), loads.items()):
        rates[name].append(rows / time_load(lab, load, rows))
    subject = statistics.median(next(iter(rates.values())))
    for name, values in rates.items():
        median = statistics.median(values)
        print(
            f"{name:<26} min {min(values):11,.0f}  median {median:11,.0f}  max {max(values):11,.0f}"
            f" rows/s; the pipe has {subject / median:.2f} of that (goal: {goal})"
        )


def time_load(lab: Lab, load: Load, rows: int) -> float:
    table = f"load{next(NUMBERS)}"
    lab["a"].query(f"CREATE TABLE {table} {COLUMNS} ORDER BY id")
    started_s = time.perf_counter()
    load(table)
    await_rows(lab, table, rows, pause_s=0.1)
    spent_s = time.perf_counter() - started_s
    for name in lab.pipes():
        lab.delete(name)
    for suffix in ("_queue", "_view", ""):
        lab["a"].query(f"DROP TABLE IF EXISTS {table}{suffix} SYNC")
    return spent_s


def measure_delay(lab: Lab, topic: Topic, messages: int = 30) -> None:
    topic.send(1)
    lab.create("single", topic.source())
    lab.reach("single", "Running")
    await_rows(lab, "single", 1, pause_s=0.1)
    delays_s = []
    for _ in range(messages):
        time.sleep(random.uniform(0, 2))
        started_s = time.perf_counter()
        topic.send(1)
        await_rows(lab, "single", topic.sent, pause_s=0.02)
        delays_s.append(time.perf_counter() - started_s)
    median_s, most_s = statistics.median(delays_s), max(delays_s)
    print(f"from producing a message to a query: median {median_s:.2f} s, max {most_s:.2f} s")


def await_rows(lab: Lab, table: str, rows: int, *, pause_s: float) -> None:
    deadline_s = time.monotonic() + 600
    while (found := int(lab["a"].query(f"SELECT count() FROM {table}"))) < rows:
        assert time.monotonic() < deadline_s, f"{table} has {found} of {rows} rows"
        time.sleep(pause_s)
    assert found == rows, f"{table} has {found} rows instead of {rows}"


if __name__ == "__main__":
    main()
