"""Brings deleted objects back from the bucket's versioning or soft delete.

It needs permissions that the collector does not have, so the owner of the bucket runs it.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path

from clickhouse_byoc.clouds.data_bucket import MAX_BATCH, DataBucket, Deletion
from clickhouse_byoc.collector.comparison import MAX_EXAMPLES, Kind
from clickhouse_byoc.collector.layout import Layout
from clickhouse_byoc.collector.sorted_rows import (
    Row,
    batches,
    join,
    read_rows,
    scratch_folder,
    write_rows,
)
from clickhouse_byoc.collector.sweep import fetch_rows


@dataclass(frozen=True, kw_only=True)
class Restoration:
    restored: int
    lost: int
    """Objects that the bucket no longer has in any form."""
    lost_examples: tuple[str, ...]


def recorded_sweeps(bucket: DataBucket, layout: Layout) -> list[str]:
    """Returns the oldest sweep first. One that was interrupted has a record too."""
    folder = layout.sweep_record("")
    return [each.key.removeprefix(folder) for each in bucket.objects(folder)]


def undo_sweep(bucket: DataBucket, layout: Layout, name: str) -> Restoration:
    """This can be repeated. The findings are dropped, so objects need two new passes to be due."""
    with scratch_folder() as folder:
        wanted = fetch_rows(bucket, layout.sweep_record(name), folder)
        bucket.delete([layout.findings])
        return restore(bucket, layout, wanted, folder)


def restore_missing(bucket: DataBucket, layout: Layout) -> Restoration:
    """The objects that the last pass missed, whoever has deleted them."""
    with scratch_folder() as folder:
        known = any(bucket.objects(layout.findings))
        findings = fetch_rows(bucket, layout.findings, folder) if known else ()
        return restore(bucket, layout, (row for row in findings if row[1] == Kind.MISSING), folder)


def restore(bucket: DataBucket, layout: Layout, wanted: Iterable[Row], folder: Path) -> Restoration:
    """The listing of deletions ends before the first is undone, which could disturb its pages."""
    absent = write_rows(folder / "absent", absent_keys(bucket, layout, wanted))
    deletions = ((each.key, each.version) for each in bucket.deletions(layout.data))
    matches = (
        row for _, (keys, rows) in join(read_rows(absent), deletions) if keys for row in rows
    )
    for rows in batches(read_rows(write_rows(folder / "deletions", matches)), MAX_BATCH):
        bucket.restore([Deletion(key=key, version=version) for key, version in rows])
    lost = 0
    examples: list[str] = []
    for (key,) in absent_keys(bucket, layout, read_rows(absent)):
        lost += 1
        examples += [key] if lost <= MAX_EXAMPLES else []
    restored = sum(1 for _ in read_rows(absent)) - lost
    return Restoration(restored=restored, lost=lost, lost_examples=tuple(examples))


def absent_keys(bucket: DataBucket, layout: Layout, wanted: Iterable[Row]) -> Iterator[Row]:
    listing = ((each.key,) for each in bucket.objects(layout.data))
    return ((key,) for key, (rows, listed) in join(wanted, listing) if rows and not listed)
