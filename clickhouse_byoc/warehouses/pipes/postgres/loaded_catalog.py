"""What a pipe remembers of the catalog, to notice changes of rows that PostgreSQL does not log."""

from __future__ import annotations

import base64
import json
import zlib
from collections.abc import Collection, Iterator, Mapping
from dataclasses import astuple, dataclass, replace
from typing import NamedTuple

from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.warehouses.pipes.postgres.catalog import SourceColumn, SourceTable

NOTE = "catalog"
WIDENINGS = (("int2", "int4", "int8"), ("varchar", "text"), ("cidr", "inet"))
"""A column keeps its values when its type changes to a later one in the same list."""


class LoadedColumn(NamedTuple):
    number: int
    type: str
    changed_by: str
    """The ID is empty while the column has an earlier value, which VACUUM FULL removes from its
    definition."""


@dataclass(frozen=True)
class LoadedTable:
    oid: str
    columns: Mapping[str, LoadedColumn]
    """Columns by name, including those that have been dropped since the snapshot."""
    files: Mapping[str, int]
    gap: str = ""
    """An unlogged change of a partition. The other rows are right, so the pipe continues."""


def recorded_catalog(pipe: Pipe) -> dict[str, LoadedTable]:
    """Returns the tables by target. A pipe of an earlier release has none, and starts from the
    present catalog."""
    note = pipe.status.notes.get(NOTE)
    plain = json.loads(zlib.decompress(base64.b64decode(note))) if note else {}
    return {
        target: LoadedTable(oid, {n: LoadedColumn(*c) for n, c in columns.items()}, files, gap)
        for target, (oid, columns, files, gap) in plain.items()
    }


def catalog_notes(tables: Mapping[str, LoadedTable]) -> dict[str, str]:
    """The note is compressed, because a Kubernetes object holds only 1.5 MB."""
    plain = json.dumps({target: astuple(table) for target, table in tables.items()}, sort_keys=True)
    return {NOTE: base64.b64encode(zlib.compress(plain.encode())).decode()}


def loaded_column(column: SourceColumn) -> LoadedColumn:
    changed_by = column.changed_by if column.earlier_value is None else ""
    return LoadedColumn(column.number, column.type + "[]" * column.dimensions, changed_by)


def remember(before: LoadedTable | None, table: SourceTable) -> LoadedTable:
    """Updates the record of a table that has no unlogged changes."""
    columns = {each.name: loaded_column(each) for each in table.columns}
    now = LoadedTable(table.oid, columns, {each.table: each.number for each in table.files})
    if before is None:
        return now
    gap = before.gap or next(partition_changes(before, table), "")
    return replace(now, columns={**before.columns, **columns}, gap=gap)


def unlogged_changes(
    before: LoadedTable, table: SourceTable, excluded: Collection[str], stored: Collection[str]
) -> Iterator[str]:
    """Each result ends a sentence about the table. `stored` are the columns of its target."""
    if table.oid != before.oid:
        yield "was replaced by another of the same name"
        return
    names = {column.number: name for name, column in before.columns.items()}
    is_rewritten = any(before.files.get(f.table, f.number) != f.number for f in table.files)
    for column in table.columns:
        name, now, known = column.name, loaded_column(column), before.columns.get(column.name)
        if name in excluded or column.generated:
            continue
        if names.get(now.number, name) != name:
            yield f"had its column {names[now.number]} renamed to {name}"
        elif known.number != now.number if known else name in stored:
            yield f"has a new column {name} in place of an earlier one"
        elif known is None:
            if is_rewritten and column.earlier_value is None:
                yield f"was rewritten when it got the column {name}, as for a volatile default"
        elif known.type != now.type:
            if not is_widening(known.type, now.type):
                yield f"has the new type {column.declared_type} for its column {name}"
        elif is_rewritten and known.changed_by not in ("", now.changed_by):
            yield f"was rewritten when its column {name} was changed"


def is_widening(old: str, new: str) -> bool:
    return any(old in each and new in each[each.index(old) :] for each in WIDENINGS)


def partition_changes(before: LoadedTable, table: SourceTable) -> Iterator[str]:
    """A truncation of the whole table is in the log, and a rewrite also renews all files."""
    files = {each.table: each for each in table.files}
    if before.files.keys() - files.keys():
        yield "has lost a partition, whose rows are still in the copy"
    if any(each.came_filled for oid, each in files.items() if oid not in before.files):
        yield "has got a partition with rows that the copy may lack"
    kept = [each for oid, each in files.items() if oid in before.files]
    renewed = [each for each in kept if each.number != before.files[each.table]]
    if renewed != kept and any(each.unanalyzed for each in renewed):
        yield "has a truncated partition, whose rows are still in the copy"
