"""Compares partitions by count and checksum, and records the result."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass, replace
from enum import StrEnum

from clickhouse_byoc.operations.importing.checksums import uncompared_columns
from clickhouse_byoc.operations.importing.copying import settle
from clickhouse_byoc.operations.importing.partitions import (
    Record,
    State,
    count_rows,
    digest,
    fingerprint,
    mark,
    version,
)
from clickhouse_byoc.operations.importing.transfer import Snapshot, Transfer


class Verdict(StrEnum):
    EQUAL = "equal"
    BEHIND = "behind"
    """The source has changed since the copy began."""
    OWN_ROWS = "own rows"
    """The warehouse has other rows, which the import has not written."""
    ONLY_HERE = "not in the source"
    DIFFERENT = "different"
    """Neither side has changed, and yet they differ."""


@dataclass(frozen=True, kw_only=True)
class Comparison:
    partition: str
    verdict: Verdict
    source_rows: int
    rows: int


def compare(transfer: Transfer, batch: Collection[str], *, recheck: bool) -> list[Comparison]:
    seen = settle(transfer, batch)
    known = (known_result(transfer, seen, name, recheck=recheck) for name in batch)
    found = [each for each in known if each]
    unknown = sorted(set(batch) - {each.partition for each in found})
    if not unknown:
        return found
    checksums = transfer.checksums(unknown)
    later = replace(seen, theirs=transfer.source_parts(unknown))
    records = {}
    for name, (theirs, ours) in checksums.items():
        verdict = Verdict.EQUAL if theirs == ours else explain(transfer, later, name)
        found.append(
            Comparison(partition=name, verdict=verdict, source_rows=theirs.rows, rows=ours.rows)
        )
        if record := next_record(transfer, seen, found[-1]):
            records[name] = record
    transfer.workspace.write_records(transfer.target, records)
    return found


def known_result(
    transfer: Transfer, seen: Snapshot, name: str, *, recheck: bool
) -> Comparison | None:
    """Avoids reading rows if the source has new ones, or if neither side has changed."""
    record = seen.records.get(name)
    if record is None or recheck:
        return None
    if record.verified == both_sides(transfer, seen, name):
        rows = record.verified_rows
        return Comparison(partition=name, verdict=Verdict.EQUAL, source_rows=rows, rows=rows)
    outdated = seen.state(transfer.table, transfer.source, name) is State.OUTDATED
    if not (outdated and record.version and name in seen.theirs):
        return None
    theirs, ours = count_rows(seen.theirs[name]), count_rows(seen.ours[name])
    return Comparison(partition=name, verdict=Verdict.BEHIND, source_rows=theirs, rows=ours)


def both_sides(transfer: Transfer, seen: Snapshot, name: str) -> str:
    """A Log table has no parts that would show a change, so it never equals its earlier state."""
    theirs = fingerprint(transfer.table, seen.theirs.get(name, []))
    ours = seen.ours.get(name, [])
    run = transfer.workspace.session.id if transfer.table.is_log else ""
    rows = 0 if transfer.table.merges_rows else count_rows(ours)
    return digest(transfer.source, theirs, mark(ours), rows, run)


def explain(transfer: Transfer, seen: Snapshot, name: str) -> Verdict:
    record = seen.records.get(name)
    if name not in seen.theirs:
        return Verdict.ONLY_HERE
    if seen.state(transfer.table, transfer.source, name) is State.FOREIGN:
        return Verdict.OWN_ROWS
    if record is None or record.fingerprint != fingerprint(transfer.table, seen.theirs[name]):
        return Verdict.BEHIND
    return Verdict.BEHIND if transfer.table.is_log else Verdict.DIFFERENT


def next_record(transfer: Transfer, seen: Snapshot, result: Comparison) -> Record | None:
    """The next run copies a partition that differs, unless it has rows that were not imported.

    A partition that equals the source in every column has no such rows, whoever wrote it.
    """
    name = result.partition
    record = seen.records.get(name)
    if result.verdict is not Verdict.EQUAL:
        return replace(record, version="", verified="") if record else None
    theirs = seen.theirs.get(name, [])
    if not (transfer.keys_only or uncompared_columns(transfer.table)) and result.rows:
        record = Record(
            source=transfer.source,
            version=version(transfer.table, theirs),
            fingerprint=fingerprint(transfer.table, theirs),
            mark=mark(seen.ours.get(name, [])),
        )
    verified = both_sides(transfer, seen, name)
    return replace(record, verified=verified, verified_rows=result.rows) if record else None
