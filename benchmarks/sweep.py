"""Time and memory of the collector for generated listings ten times apart, without a network.

Three replicas each refer to 60 % of the objects, and 10 % are garbage. The smaller listing is
measured ten times, while the larger one runs.
"""

from __future__ import annotations

import argparse
import multiprocessing
import resource
import shutil
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from pathlib import Path
from statistics import fmean

from clickhouse_byoc.clouds.data_bucket import Deletion, ListedObject
from clickhouse_byoc.collector.layout import Layout
from clickhouse_byoc.collector.sorted_rows import scratch_folder
from clickhouse_byoc.collector.sweep import SweepOrder, sweep
from clickhouse_byoc.collector.volume import store_list
from clickhouse_byoc.seeding.pointers import StoredObject

LAYOUT = Layout(prefix="ch-s3-lake-0a1b2c3d")
WRITTEN_AT = datetime(2026, 1, 1, tzinfo=UTC)
LETTERS = str.maketrans("0123456789", "abcdefghij")
USERS = ("", "a", "b", "c", "ab", "bc", "ac", "abc", "abc", "abc")
"""The replicas that refer to an object, by its last digit."""
STRIDE = 7919
"""A prime, so that pointers come in no order."""


def key_of(number: int) -> str:
    name = f"{number:012d}{number * 0x9E3779B97F4A7C15 % 10**20:020d}".translate(LETTERS)
    return f"{LAYOUT.data}gone/{name[:3]}/{name[3:]}"


@dataclass(kw_only=True)
class GeneratedBucket:
    """The collector's own files are in a folder."""

    count: int
    folder: Path

    def objects(self, prefix: str) -> Iterator[ListedObject]:
        own = sorted(file.name.replace("+", "/") for file in self.folder.iterdir())
        for key in map(key_of, range(self.count)) if prefix == LAYOUT.data else own:
            yield ListedObject(key=key, size_bytes=1, written_at=WRITTEN_AT)

    def download(self, key: str, file: Path) -> None:
        shutil.copy(self.folder / key.replace("/", "+"), file)

    def upload(self, key: str, file: Path) -> None:
        shutil.copy(file, self.folder / key.replace("/", "+"))

    def delete(self, keys: Sequence[str]) -> None:
        pass

    def why_irreversible(self) -> str:
        return ""

    def deletions(self, prefix: str) -> Iterator[Deletion]:
        raise NotImplementedError

    def restore(self, deletions: Sequence[Deletion]) -> None:
        raise NotImplementedError


def references(replica: str, count: int) -> Iterator[StoredObject]:
    for number in (step * STRIDE % count for step in range(count)):
        if replica in USERS[number % 10]:
            yield StoredObject(key=key_of(number), size_bytes=1)


def measure(count: int) -> tuple[float, float, float]:
    """CPU seconds for the three lists and for the deleting sweep, and the peak memory in MiB."""
    with scratch_folder() as folder:
        bucket, began_s = GeneratedBucket(count=count, folder=folder), time.process_time()
        for replica in "abc":
            store_list(bucket, LAYOUT, replica, references(replica, count))
        lists_s = time.process_time() - began_s
        for days in (1, 3):
            now, began_s = WRITTEN_AT + timedelta(days=days), time.process_time()
            order = SweepOrder(lists=tuple("abc"), replicas=(), started_at=now, deletes=True)
            report = sweep(bucket, LAYOUT, order, now)
    assert report.sweep is not None
    assert (report.sweep.objects, report.unconfirmed_objects) == (count // 10, 0)
    peak_mib = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024
    return lists_s, time.process_time() - began_s, peak_mib


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--objects", type=int, default=100_000, help="of the smaller listing")
    small = parser.parse_args().objects
    spawn = multiprocessing.get_context("spawn")
    with (
        spawn.Pool(1) as first,
        spawn.Pool(1) as second,
    ):  # in parallel, so that both see the same load
        large_run = first.apply_async(measure, (10 * small,))
        small_runs = second.map(measure, [small] * 10)
        results = [tuple(map(fmean, zip(*small_runs, strict=True))), large_run.get()]
    for count, found in zip((small, 10 * small), results, strict=True):
        print(
            "{:>10,} objects: lists {:.1f} s, sweep {:.1f} s of CPU, {:.0f} MiB".format(
                count, *found
            )
        )
    ratios = (large / little for little, large in zip(*results, strict=True))
    print("ratio: lists {:.1f}, sweep {:.1f}, memory {:.1f} (goal: at most 10)".format(*ratios))


if __name__ == "__main__":
    main()
