"""The second half of a pass: compare, keep the findings, and delete what is due.

It can end after any request and run again. The record of a sweep is stored before its first
deletion.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime, timedelta
from pathlib import Path

from clickhouse_byoc.clouds.data_bucket import MAX_BATCH, DataBucket, ListedObject
from clickhouse_byoc.collector.comparison import Comparison, Finding, Rules
from clickhouse_byoc.collector.errors import CollectorError
from clickhouse_byoc.collector.layout import REPLICAS, Layout
from clickhouse_byoc.collector.sorted_rows import (
    Row,
    batches,
    read_rows,
    row_writer,
    scratch_folder,
)
from clickhouse_byoc.contract.storage import StorageReport, Sweep

RECORDS_KEPT = timedelta(days=90)
"""The longest that Cloud Storage keeps a deleted object."""


@dataclass(frozen=True, kw_only=True)
class SweepOrder:
    lists: tuple[str, ...]
    """Each volume of the warehouse has one list."""
    replicas: tuple[str, ...]
    started_at: datetime
    deletes: bool
    resting: tuple[str, ...] = ()
    """The lists of volumes on which no server runs."""
    rules: Rules = field(default_factory=Rules)


def sweep(bucket: DataBucket, layout: Layout, order: SweepOrder, now: datetime) -> StorageReport:
    own = {each.key: each for each in bucket.objects(layout.own)}
    keys = [layout.volume_list(name) for name in order.lists]
    if absent := [key for key in keys if key not in own]:
        raise CollectorError(f"the list of a volume is missing: {absent[0]}")
    comparison = Comparison(
        layout=layout,
        rules=order.rules,
        replicas=frozenset(order.replicas),
        started_at=order.started_at,
        resting={
            number: own[keys[number]].written_at
            for number, name in enumerate(order.lists)
            if name in order.resting
        },
        now=max(now, order.started_at + timedelta(seconds=1)),  # the clock of another node
    )
    with scratch_folder() as folder:
        lists = [fetch_rows(bucket, key, folder) for key in keys]
        last = last_findings(bucket, layout, folder) if layout.findings in own else ()
        findings, record = folder / "found", folder / "due"
        found = comparison.findings(bucket.objects(layout.data), lists, last)
        due = write_findings(found, findings, record, sweep_name(now))
        bucket.upload(layout.findings, findings)
        report = comparison.report()
        if order.deletes:
            report = replace(report, kept_because=why_keep(bucket, comparison))
        if order.deletes and due.objects and not report.kept_because:
            delete_recorded(bucket, layout, due.name, record)
            report = report.after(due)
    remove_old_files(bucket, layout, (own[key] for key in own.keys() - keys), now)
    return report


def sweep_name(now: datetime) -> str:
    return now.astimezone(UTC).strftime("%Y%m%d-%H%M%S")


def fetch_rows(bucket: DataBucket, key: str, folder: Path) -> Iterator[Row]:
    file = folder / key.rpartition("/")[2]
    bucket.download(key, file)
    return read_rows(file)


def last_findings(bucket: DataBucket, layout: Layout, folder: Path) -> Iterable[Row]:
    """Returns no findings if they cannot be read. Every object then just waits one more pass."""
    bucket.download(layout.findings, file := folder / "last")
    try:
        for _ in read_rows(file):
            pass
    except CollectorError:
        return ()
    return read_rows(file)


def write_findings(found: Iterable[Finding], findings: Path, record: Path, name: str) -> Sweep:
    objects = size_bytes = 0
    with row_writer(findings) as note, row_writer(record) as condemn:
        for finding in found:
            note(finding.row)
            if finding.due:
                condemn((finding.key, str(finding.size_bytes)))
                objects, size_bytes = objects + 1, size_bytes + finding.size_bytes
    return Sweep(name=name, objects=objects, size_bytes=size_bytes)


def why_keep(bucket: DataBucket, comparison: Comparison) -> str:
    report = comparison.report()
    if comparison.layout.folder != REPLICAS:
        return "the servers of this storage profile pass objects to each other at any time"
    if report.missing_objects:
        return "objects that replicas refer to are missing"
    if report.garbage_objects and not report.data_bytes:
        return "no volume refers to any object, as after the loss of all volumes"
    if comparison.is_sudden_loss():
        days = comparison.rules.after_sudden_loss.days
        return f"nearly all data became garbage less than {days} days ago"
    return bucket.why_irreversible()


def delete_recorded(bucket: DataBucket, layout: Layout, name: str, record: Path) -> None:
    bucket.upload(layout.sweep_record(name), record)
    for keys in batches((row[0] for row in read_rows(record)), MAX_BATCH):
        bucket.delete(keys)


def remove_old_files(
    bucket: DataBucket, layout: Layout, unused: Iterable[ListedObject], now: datetime
) -> None:
    old = [
        each.key
        for each in unused
        if each.key.startswith(layout.volume_list(""))
        or (each.key.startswith(layout.sweep_record("")) and now - each.written_at > RECORDS_KEPT)
    ]
    for keys in batches(sorted(old), MAX_BATCH):
        bucket.delete(keys)
