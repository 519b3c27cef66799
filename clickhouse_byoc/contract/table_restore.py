"""The request to restore a table or a database into a running warehouse, and its state."""

import json
from dataclasses import asdict, dataclass, fields, replace
from datetime import datetime
from enum import StrEnum
from typing import Any

from clickhouse_byoc.contract.documents import Document, ReadOnlyDocument
from clickhouse_byoc.contract.moments import optional_moment, optional_text
from clickhouse_byoc.contract.names import RESTORE_TABLES

STATUS_KEY = "tableRestore"
MAX_OBJECTS = 2000


class Step(StrEnum):
    PREPARING = "Preparing"
    COPYING = "Copying"
    REPLICATING = "Replicating"
    RENAMING = "Renaming"
    VIEWS = "RestoringViews"
    CLEANING_UP = "CleaningUp"
    DONE = "Done"
    FAILED = "Failed"


@dataclass(frozen=True, kw_only=True)
class TableRequest:
    id: str
    backup: str
    database: str
    table: str = ""
    """An empty name selects the whole database."""
    new_database: str
    new_table: str = ""

    @property
    def source(self) -> str:
        return f"{self.database}.{self.table}" if self.table else self.database

    @property
    def target(self) -> str:
        return f"{self.new_database}.{self.new_table}" if self.table else self.new_database

    def new_name(self, table: str) -> tuple[str, str]:
        return self.new_database, self.new_table or table

    def as_text(self) -> str:
        return json.dumps(asdict(self))


@dataclass(frozen=True, kw_only=True)
class TableRestore:
    request: TableRequest
    step: Step = Step.PREPARING
    message: str = ""
    waiting_for: str = ""
    """The obstacle to the current step, which is retried until the obstacle is gone."""
    statement_sent: bool = False
    """The replica has accepted the RESTORE of this step."""
    attempt: int = 1
    replica: str = ""
    tables: tuple[str, ...] = ()
    """Tables with rows of their own, by their names in the backup."""
    views: tuple[str, ...] = ()
    """Views, dictionaries and other objects that are created after the tables."""
    skipped: tuple[str, ...] = ()
    """Objects that are not restored, each with the reason."""
    read_bytes: int = 0
    total_bytes: int = 0
    rows: int = 0
    started_at: datetime | None = None
    finished_at: datetime | None = None

    @property
    def ended(self) -> bool:
        return self.step in (Step.DONE, Step.FAILED)

    def at(self, step: Step, message: str = "") -> "TableRestore":
        return replace(self, step=step, message=message, statement_sent=False)


def parse_request(text: str) -> TableRequest | None:
    """Returns None for text that is not a request."""
    try:
        given = json.loads(text)
        known = {each.name for each in fields(TableRequest)}
        found = TableRequest(**{name: str(given[name]) for name in known if name in given})
    except (ValueError, TypeError):
        return None
    return found if found.id.isalnum() and found.id.isascii() else None


def requested_tables(warehouse: ReadOnlyDocument) -> TableRequest | None:
    text = (warehouse["metadata"].get("annotations") or {}).get(RESTORE_TABLES)
    return parse_request(text) if text else None


def recorded_tables(warehouse: ReadOnlyDocument) -> TableRestore | None:
    status: Any = (warehouse.get("status") or {}).get(STATUS_KEY)
    if not status or (request := parse_request(status["request"])) is None:
        return None
    return TableRestore(
        request=request,
        step=Step(status["step"]),
        **{name: status[name] for name in ("message", "attempt", "replica", "rows")},
        tables=tuple(status["tables"]),
        views=tuple(status["views"]),
        skipped=tuple(status["skipped"]),
        waiting_for=status["waitingFor"],
        statement_sent=status.get("statementSent", False),
        read_bytes=status["readBytes"],
        total_bytes=status["totalBytes"],
        started_at=optional_moment(status.get("startedAt")),
        finished_at=optional_moment(status.get("finishedAt")),
    )


def current_table_restore(warehouse: ReadOnlyDocument) -> TableRestore | None:
    """Returns the running restore, or else the requested one, or else the last one."""
    request, recorded = requested_tables(warehouse), recorded_tables(warehouse)
    if request is None or (recorded and (not recorded.ended or recorded.request == request)):
        return recorded
    return TableRestore(request=request)


def has_open_request(warehouse: ReadOnlyDocument) -> bool:
    """Does not parse the status, so that it never fails."""
    request = requested_tables(warehouse)
    status = (warehouse.get("status") or {}).get(STATUS_KEY) or {}
    is_new = request is not None and request != parse_request(status.get("request", ""))
    return is_new or status.get("step", Step.DONE) not in (Step.DONE, Step.FAILED)


def table_restore_status(restore: TableRestore) -> Document:
    return {
        "request": restore.request.as_text(),
        "step": restore.step.value,
        "message": restore.message,
        "waitingFor": restore.waiting_for,
        "statementSent": restore.statement_sent,
        "attempt": restore.attempt,
        "replica": restore.replica,
        "tables": list(restore.tables),
        "views": list(restore.views),
        "skipped": list(restore.skipped),
        "readBytes": restore.read_bytes,
        "totalBytes": restore.total_bytes,
        "rows": restore.rows,
        "startedAt": optional_text(restore.started_at),
        "finishedAt": optional_text(restore.finished_at),
    }
