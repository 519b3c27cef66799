"""What the warehouse has of a PostgreSQL pipe, and the SQL that finds it."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from clickhouse_byoc.contract.pipes.postgres import TableMapping
from clickhouse_byoc.warehouses.pipes.postgres.load import source_of
from clickhouse_byoc.warehouses.pipes.postgres.tables import (
    HEARTBEAT,
    MARKS,
    Objects,
    Target,
    TargetColumn,
)
from clickhouse_byoc.warehouses.server.statements import literal

Row = Mapping[str, Any]


@dataclass(frozen=True, order=True)
class Mark:
    version: int = 0
    arrived_us: int = 0


@dataclass(frozen=True, kw_only=True)
class Survey:
    own: Mapping[str, str] = field(default_factory=dict)
    """The pipe's views and tables other than targets, with their comments."""
    targets: Mapping[str, Target] = field(default_factory=dict)
    marks: Mapping[tuple[str, str, str], Mark] = field(default_factory=dict)
    """Marks by kind, schema and table."""

    @property
    def heartbeat(self) -> Mark:
        beats = (mark for (kind, _, _), mark in self.marks.items() if kind == HEARTBEAT)
        return max(beats, default=Mark())

    def mark(self, kind: str, mapping: TableMapping) -> Mark:
        return self.marks.get((kind, mapping.schema, mapping.table), Mark())


def own_tables_query(names: Objects) -> str:
    return (
        "SELECT name, comment FROM system.tables"  # noqa: S608 - quoted
        f" WHERE database = {literal(names.pipe.destination.database)}"
        f" AND startsWith(name, {literal(names.prefix)})"
    )


def targets_query(names: Objects) -> str:
    targets = ", ".join(literal(each.target) for each in source_of(names.pipe).tables)
    return (
        "SELECT table, name, type, is_in_sorting_key, comment FROM system.columns"  # noqa: S608
        f" WHERE database = {literal(names.pipe.destination.database)} AND table IN ({targets})"
        " ORDER BY table, position"
    )


def marks_query(names: Objects) -> str:
    return (
        "SELECT kind, source_schema, source_table, toString(version) AS number, arrived_us"  # noqa: S608
        f" FROM {names.own(MARKS)} FINAL"
    )


def targets_from(rows: Iterable[Row]) -> dict[str, Target]:
    targets: dict[str, dict[str, TargetColumn]] = {}
    for row in rows:
        targets.setdefault(row["table"], {})[row["name"]] = TargetColumn(
            type=row["type"], in_key=bool(row["is_in_sorting_key"]), comment=row["comment"]
        )
    return dict(targets)


def marks_from(rows: Iterable[Row]) -> dict[tuple[str, str, str], Mark]:
    return {
        (row["kind"], row["source_schema"], row["source_table"]): Mark(
            int(row["number"]), row["arrived_us"]
        )
        for row in rows
    }


def inserts_query(names: Objects, since_s: int) -> str:
    """The errors since the last insert that succeeded, and the rows of a minute that has been
    flushed to the log."""
    views = literal(f"{names.pipe.destination.database}.{names.prefix}to_")
    inserts = (
        "FROM system.query_log WHERE event_date >= yesterday()"
        f" AND event_time > greatest(now() - 70, toDateTime({since_s}))"
        f" AND user = {literal(names.user)}"
    )
    return f"""
SELECT
    (SELECT groupArray((toUnixTimestamp64Micro(event_time_microseconds), left(exception, 4000)))
        {inserts} AND type != 'QueryStart') AS inserts,
    (SELECT sum(written_rows) FROM system.query_views_log WHERE event_date >= yesterday()
        AND event_time > now() - 70 AND event_time <= now() - 10
        AND startsWith(replaceAll(view_name, '`', ''), {views}) AND status = 'QueryFinish') AS rows
"""  # noqa: S608 - the names are quoted


def unresolved_errors(inserts: Iterable[tuple[int, str]]) -> list[str]:
    """Returns the errors since the last insert that succeeded on any replica."""
    errors: list[str] = []
    for _, error in sorted(inserts):
        errors = [*errors, error] if error else []
    return errors
