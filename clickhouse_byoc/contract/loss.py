"""The record of lost parts in the status of a Warehouse, and the requests about it."""

import hashlib
from dataclasses import asdict, dataclass
from datetime import datetime

from clickhouse_byoc.contract.documents import Document, ReadOnlyDocument
from clickhouse_byoc.contract.moments import optional_moment, optional_text
from clickhouse_byoc.contract.names import GROUP

ACKNOWLEDGE_LOSS = f"{GROUP}/acknowledge-loss"
"""Warehouse annotation: the ID of the loss that a user has seen. It does not cover a larger one."""
RESTORE_PARTS = f"{GROUP}/restore-parts"
"""Warehouse annotation: each new value is one request to attach the broken copies of lost parts."""
MAX_PARTS = 5000
"""Further parts are counted, but not named. A Kubernetes object holds about 1.5 MB."""
MAX_NOTES = 10


@dataclass(frozen=True, kw_only=True)
class LostPart:
    name: str
    replica: str = ""
    """The replica is recorded before its copy is attached, so that no other copy ever is."""
    restored: bool = False


@dataclass(frozen=True, kw_only=True)
class TableLoss:
    uuid: str
    name: str
    counted: int = 0
    """The last value of ClickHouse's counter of lost parts, which is in Keeper."""
    lost: int = 0
    """Parts that nobody has acknowledged."""
    parts: tuple[LostPart, ...] = ()
    """The lost parts whose names are known."""
    awaited: tuple[str, ...] = ()
    """Broken parts that no running replica has. ClickHouse gives them up if no other one does."""
    acknowledged: tuple[str, ...] = ()
    """The parts of the last acknowledgement, which the servers' logs still name."""

    @property
    def lacks_rows(self) -> bool:
        return bool(self.awaited) or self.lost > sum(part.restored for part in self.parts)


@dataclass(frozen=True, kw_only=True)
class Loss:
    tables: tuple[TableLoss, ...] = ()
    since: datetime | None = None
    """When the open loss was noticed."""
    holders: tuple[str, ...] = ()
    """Replicas with broken parts of tables that lack rows."""
    acknowledged_at: datetime | None = None
    logs_since: datetime | None = None
    """The acknowledgement before the last one. Earlier entries of the logs are settled."""
    restore_seen: str = ""
    restore_notes: tuple[str, ...] = ()
    """Why the last request left parts out."""

    @property
    def open_tables(self) -> list[TableLoss]:
        return [table for table in self.tables if table.lost or table.awaited]

    @property
    def id(self) -> str:
        """The ID is empty if there is nothing to acknowledge."""
        counts = sorted((table.uuid, table.lost) for table in self.tables if table.lost)
        text = f"{optional_text(self.since)} {optional_text(self.acknowledged_at)} {counts}"
        return hashlib.sha256(text.encode()).hexdigest()[:12] if counts else ""


def loss_from(status: ReadOnlyDocument) -> Loss:
    section = status.get("loss") or {}
    return Loss(
        tables=tuple(map(table_from, section.get("tables") or ())),
        since=optional_moment(section.get("since")),
        holders=tuple(section.get("holders") or ()),
        acknowledged_at=optional_moment(section.get("acknowledgedAt")),
        logs_since=optional_moment(section.get("logsSince")),
        restore_seen=section.get("restoreSeen", ""),
        restore_notes=tuple(section.get("restoreNotes") or ()),
    )


def table_from(row: ReadOnlyDocument) -> TableLoss:
    return TableLoss(
        uuid=row["uuid"],
        name=row["name"],
        counted=row.get("counted", 0),
        lost=row.get("lost", 0),
        parts=tuple(
            LostPart(name=p["name"], replica=p.get("replica", ""), restored=bool(p.get("restored")))
            for p in row.get("parts") or ()
        ),
        awaited=tuple(row.get("awaited") or ()),
        acknowledged=tuple(row.get("acknowledged") or ()),
    )


def loss_status(loss: Loss) -> Document:
    """Returns a merge patch, in which None removes a field."""
    return {
        "tables": [table_status(table) for table in loss.tables] or None,
        "since": optional_text(loss.since),
        "holders": list(loss.holders) or None,
        "acknowledgedAt": optional_text(loss.acknowledged_at),
        "logsSince": optional_text(loss.logs_since),
        "restoreSeen": loss.restore_seen or None,
        "restoreNotes": list(loss.restore_notes) or None,
    }


def table_status(table: TableLoss) -> Document:
    parts = [{name: each for name, each in asdict(part).items() if each} for part in table.parts]
    lists = {"awaited": list(table.awaited), "acknowledged": list(table.acknowledged)}
    return {name: each for name, each in (asdict(table) | lists | {"parts": parts}).items() if each}
