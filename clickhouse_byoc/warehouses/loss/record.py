"""Updates the record of lost parts from what the replicas report."""

import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime

from clickhouse_byoc.contract.loss import MAX_PARTS, Loss, LostPart, TableLoss
from clickhouse_byoc.warehouses.server.inventory import qualified_name
from clickhouse_byoc.warehouses.server.parts import NAME
from clickhouse_byoc.warehouses.server.stopped_databases import StoppedDatabase

FOLDER = re.compile(rf"(attaching_)?broken(-on-start)?_(?P<part>{NAME.pattern})(_try\d+)?")


@dataclass(frozen=True, kw_only=True)
class TableReport:
    """What one replica knows about one table."""

    database: str
    table: str
    path: str = ""
    """The table's path in Keeper."""
    counted: int | None = 0
    """Number of lost parts that Keeper has counted; None if Keeper did not answer."""
    broken: Mapping[str, str] = field(default_factory=dict)
    """The folder in `detached` of each part that the server has set aside."""
    missing: Collection[str] = ()
    """Parts that it lacks and wants to fetch, of those that it or another replica has set aside."""
    checking: bool = False
    """It is checking a part. That lasts if it tries to give one up."""
    empty: Collection[str] = ()
    logged: Collection[str] = ()
    """Parts that the replica has given up as lost."""

    @property
    def name(self) -> str:
        return qualified_name(self.database, self.table)


Reports = Mapping[str, Mapping[str, TableReport]]
"""Reports by the ID of a replica that answered, then by the UUID of a table."""


def part_in(folder: str) -> str | None:
    found = FOLDER.fullmatch(folder)
    return found["part"] if found else None


def with_reports(loss: Loss, reports: Reports, replicas: Collection[str], now: datetime) -> Loss:
    """`replicas` are all that exist. A table stays on record when it is dropped."""
    if not reports:
        return loss
    tables = {table.uuid: table for table in loss.tables}
    room = MAX_PARTS - sum(map(count_names, loss.tables))
    silent = {rid for rid in loss.holders if rid in replicas and rid not in reports}
    for uuid in sorted({*tables, *(uuid for report in reports.values() for uuid in report)}):
        seen = [report[uuid] for report in reports.values() if uuid in report]
        before = tables.get(uuid, TableLoss(uuid=uuid, name=""))
        tables[uuid] = updated_table(before, seen, room)
        room -= count_names(tables[uuid]) - count_names(before)
    lacking = [uuid for uuid, table in tables.items() if table.lacks_rows]
    holders = silent if lacking else set()
    for rid, report in reports.items():
        if any(report[uuid].broken for uuid in lacking if uuid in report):
            holders.add(rid)
    kept = tuple(t for t in tables.values() if t.counted or t.lost or t.awaited or t.accepted)
    found = replace(loss, tables=kept, holders=tuple(sorted(holders)))
    return replace(found, since=(loss.since or now) if found.open_tables else None)


def count_names(table: TableLoss) -> int:
    return len(table.parts) + len(table.awaited)


def updated_table(table: TableLoss, seen: Sequence[TableReport], room: int) -> TableLoss:
    """The counter starts again after a recovery of Keeper."""
    if not seen:
        return replace(table, awaited=(), accepted=0)
    counted = max(
        (each.counted for each in seen if each.counted is not None), default=table.counted
    )
    more = counted - table.counted if counted >= table.counted else counted
    lost = table.lost + max(more - table.accepted, 0)
    broken = {part for each in seen for part in each.broken}
    given_up = {part for each in seen for part in each.logged if NAME.fullmatch(part)}
    given_up |= broken.intersection(part for each in seen for part in each.empty)
    known = {*table.acknowledged, *(part.name for part in table.parts)}
    new = sorted(given_up - known)[: max(min(room, lost - len(table.parts)), 0)]
    missing = sorted({part for each in seen for part in each.missing} - given_up)
    awaited = tuple(missing[: max(room + len(table.awaited) - len(new), 1)])
    return replace(
        table,
        name=seen[0].name,
        counted=counted,
        lost=lost,
        parts=(*table.parts, *(LostPart(name=name) for name in new)),
        awaited=awaited,
        accepted=max(table.accepted - more, 0) if awaited or any(e.checking for e in seen) else 0,
    )


def with_doubtful_part(loss: Loss, table: TableLoss, part: LostPart, now: datetime) -> Loss:
    """Records a part whose rows may be back under another name, so that no other copy returns."""
    if part in table.parts:
        return loss
    changed = replace(table, lost=table.lost + 1, parts=(*table.parts, part))
    return replace(with_table(loss, changed), since=loss.since or now)


def with_failed_inserts(loss: Loss, table: TableLoss, parts: Collection[str]) -> Loss:
    """Accepts the loss of parts whose inserts no client has had acknowledged. A replica that has
    joined since does not know that, and gives them up like any other."""
    new = [part for part in parts if part not in table.acknowledged]
    names = (*table.acknowledged, *new)[-MAX_PARTS:]
    return with_table(loss, replace(table, acknowledged=names, accepted=table.accepted + len(new)))


def with_table(loss: Loss, table: TableLoss) -> Loss:
    tables = {each.uuid: each for each in loss.tables} | {table.uuid: table}
    return replace(loss, tables=tuple(tables.values()))


def with_dropped(loss: Loss, databases: Sequence[StoppedDatabase], now: datetime) -> Loss:
    tables = {table.uuid: table for table in loss.tables}
    for database in databases:
        for each in database.lost:
            name = qualified_name(database.name, each.name)
            table = tables.get(each.uuid, TableLoss(uuid=each.uuid, name=name))
            if not table.dropped:
                tables[each.uuid] = replace(table, dropped=True, lost=table.lost + 1)
                loss = replace(loss, since=loss.since or now)
    return replace(loss, tables=tuple(tables.values()))


def acknowledged(loss: Loss, request: str, now: datetime) -> Loss:
    """Awaited parts stay on record until ClickHouse has given them up. Beside lost ones, they have
    had no chance to return yet, and need an acknowledgement of their own."""
    if not request or request != loss.id:
        return loss

    def released(table: TableLoss) -> tuple[str, ...]:
        return () if table.lost else table.awaited

    tables = tuple(
        replace(
            table,
            lost=0,
            dropped=False,
            parts=(),
            acknowledged=(*(part.name for part in table.parts), *released(table)),
            accepted=len(released(table)),
        )
        for table in loss.tables
    )
    waits = any(table.awaited for table in tables)
    return replace(
        loss,
        tables=tables,
        since=loss.since if waits else None,
        holders=loss.holders if waits else (),
        acknowledged_at=now,
        logs_since=loss.acknowledged_at,
        restore_notes=(),
    )
