"""Chooses the broken copies of lost parts to attach, so that no row comes back twice.

These are parts that ClickHouse has given up. They return under new names, and only on request.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace

from clickhouse_byoc.contract.loss import Loss, LostPart, TableLoss
from clickhouse_byoc.warehouses.loss.record import Reports
from clickhouse_byoc.warehouses.server.parts import Part, part_from

PartKey = tuple[str, str]
"""The UUID of a table, and the name of a part."""


@dataclass(frozen=True, kw_only=True)
class Attachment:
    key: PartKey
    database: str
    table: str
    folder: str | None
    """Folder of the copy; None if an interrupted request has already attached the part."""


def attachments(loss: Loss, reports: Reports, rid: str) -> Iterator[Attachment]:
    """Yields the parts to attach on one replica."""
    for table in loss.tables:
        report = reports[rid].get(table.uuid)
        if report is None or not table.parts:
            continue
        doubtful = overlapping(table, reports)
        for part in table.parts:
            folder = report.broken.get(part.name)
            free = not part.replica and folder is not None and part.name not in doubtful
            busy = folder is not None and folder.startswith("attaching_")
            if not part.restored and not busy and (free or part.replica == rid):
                key = (table.uuid, part.name)
                yield Attachment(
                    key=key, database=report.database, table=report.table, folder=folder
                )


def overlapping(table: TableLoss, reports: Reports) -> dict[str, str]:
    """Returns the parts that may share rows with one that is attached first, each with that part.
    Replicas merge at different times, so one can have a merged part and another its sources."""
    copies = {
        name for each in reports.values() if table.uuid in each for name in each[table.uuid].broken
    }

    def precedence(part: LostPart) -> tuple[bool, int, int]:
        blocks = part_from(part.name)
        return not part.replica, blocks.first - blocks.last, -blocks.mutation

    chosen: dict[str, dict[str, Part]] = defaultdict(dict)
    found = {}
    for part in sorted((p for p in table.parts if p.replica or p.name in copies), key=precedence):
        own = part_from(part.name)
        others = chosen[own.partition].items()
        if rivals := [n for n, each in others if each.first <= own.last and own.first <= each.last]:
            found[part.name] = rivals[0]
        else:
            chosen[own.partition][part.name] = own
    return found


def with_parts(loss: Loss, changed: Mapping[PartKey, LostPart]) -> Loss:
    tables = (
        replace(table, parts=tuple(changed.get((table.uuid, p.name), p) for p in table.parts))
        for table in loss.tables
    )
    return replace(loss, tables=tuple(tables))


def left_out(loss: Loss, reports: Reports, errors: Mapping[PartKey, str]) -> Iterator[str]:
    """Yields the reasons why rows are still missing after a request."""
    for table in loss.open_tables:
        doubtful = overlapping(table, reports)
        for part in (each for each in table.parts if not each.restored):
            why = "no running replica has a copy"
            if part.replica:
                why = f"replica {part.replica} may have attached it, so no other copy is used"
            elif part.name in doubtful:
                why = f"it may have the same rows as {doubtful[part.name]}"
            yield f"{table.name}, part {part.name}: {errors.get((table.uuid, part.name), why)}"
        if (unnamed := table.lost - len(table.parts)) > 0:
            yield f"{table.name}: the names of {unnamed} lost parts are not known"
        if table.awaited:
            yield f"{table.name}: part {table.awaited[0]} returns by itself once it can be read"
