"""Rows in the order of their first field, in files that need not fit into memory.

The files are gzip, whose trailer has the length and a checksum: a damaged file is an error, and
never a shorter list.
"""

import gzip
import heapq
import tempfile
import zlib
from bisect import bisect_right
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from itertools import groupby, islice
from operator import itemgetter
from pathlib import Path
from typing import Any

from clickhouse_byoc.collector.errors import CollectorError

Row = tuple[str, ...]
"""The first field is the key of an object. No field has a tab or a line break."""
HEADER = "byoc collector 1\n"
MAX_ROWS_IN_MEMORY = 50_000
ROWS_PER_BLOCK = 256
KEY = itemgetter(0)


@contextmanager
def scratch_folder() -> Iterator[Path]:
    with tempfile.TemporaryDirectory(prefix="collector-") as folder:
        yield Path(folder)


@contextmanager
def row_writer(file: Path) -> Iterator[Callable[[Row], object]]:
    with gzip.open(file, "wt", compresslevel=1, encoding="utf-8", newline="\n") as text:
        text.write(HEADER)
        yield lambda row: text.write("\t".join(row) + "\n")


def write_rows(file: Path, rows: Iterable[Row]) -> Path:
    with row_writer(file) as write:
        for row in rows:
            write(row)
    return file


def read_rows(file: Path) -> Iterator[Row]:
    try:
        with gzip.open(file, "rt", encoding="utf-8", newline="\n") as text:
            if text.readline() != HEADER:
                raise CollectorError(f"{file.name} is not a list of this release's collector")
            for line in text:
                yield tuple(line[:-1].split("\t"))
    except (gzip.BadGzipFile, EOFError, zlib.error, UnicodeDecodeError) as error:
        raise CollectorError(f"{file.name} is damaged: {error}") from error


def sort_rows(rows: Iterable[Row]) -> Iterator[Row]:
    """Keeps only one row for each key."""
    remaining = iter(rows)
    with scratch_folder() as folder:
        runs: list[Path] = []
        while run := sorted(islice(remaining, MAX_ROWS_IN_MEMORY), key=KEY):
            runs.append(write_rows(folder / str(len(runs)), run))
            run.clear()
        for _, equal in groupby(merge_runs(list(map(read_rows, runs))), KEY):
            yield next(equal)


def merge_runs(runs: list[Iterator[Row]]) -> Iterator[Row]:
    """Replaces heapq.merge, whose loop in Python gets slower with each further run."""
    blocks: list[list[Row]] = [[] for _ in runs]
    while True:
        for block, run in zip(blocks, runs, strict=True):
            block.extend(islice(run, ROWS_PER_BLOCK - len(block)))
        if not any(blocks):
            return
        last = min(block[-1][0] for block in blocks if block)
        ready: list[Row] = []
        for block in blocks:
            end = bisect_right(block, last, key=KEY)
            ready += block[:end]
            del block[:end]
        yield from sorted(ready, key=KEY)


def join(*sources: Iterable[tuple[Any, ...]]) -> Iterator[tuple[str, list[list[Any]]]]:
    """Yields each key with the rows that each source has for it. A source that is out of order is
    an error, because its later keys would look absent."""
    tagged = [tag(source, number) for number, source in enumerate(sources)]
    for key, equal in groupby(heapq.merge(*tagged, key=itemgetter(0)), itemgetter(0)):
        found: list[list[Any]] = [[] for _ in sources]
        for _, number, row in equal:
            found[number].append(row)
        yield key, found


def tag(rows: Iterable[tuple[Any, ...]], number: int) -> Iterator[tuple[str, int, Any]]:
    last = ""
    for row in rows:
        if row[0] < last:
            raise CollectorError(f"a listing is out of order: {row[0]!r} follows {last!r}")
        last = row[0]
        yield last, number, row


def batches[T](items: Iterable[T], size: int) -> Iterator[list[T]]:
    remaining = iter(items)
    while batch := list(islice(remaining, size)):
        yield batch
