"""The request to restore a table or a database into a running warehouse, and its state."""

import json
from dataclasses import asdict, dataclass, fields, replace
from datetime import datetime
from enum import StrEnum
from typing import Annotated

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.names import RESTORE_TABLES
from clickhouse_byoc.contract.schemas.fields import Conversion, Field, stored
from clickhouse_byoc.contract.schemas.records import read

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


def parse_request(text: str) -> TableRequest | None:
    """Returns None for text that is not a request."""
    try:
        given = json.loads(text)
        known = {each.name for each in fields(TableRequest)}
        found = TableRequest(**{name: str(given[name]) for name in known if name in given})
    except (ValueError, TypeError):
        return None
    return found if found.id.isalnum() and found.id.isascii() else None


REQUEST_TEXT = Conversion(str, parse_request, TableRequest.as_text)


@stored(required=())
@dataclass(frozen=True, kw_only=True)
class TableRestore:
    request: Annotated[TableRequest, Field("What was asked for, as JSON.", convert=REQUEST_TEXT)]
    step: Annotated[Step, Field("Current step.")] = Step.PREPARING
    message: Annotated[str, Field("Details of the step, or why it has failed.")] = ""
    waiting_for: Annotated[str, Field("What keeps the step from being taken.")] = ""
    statement_sent: Annotated[bool, Field("The replica has accepted the RESTORE of this step.")] = (
        False
    )
    attempt: Annotated[int, Field("Number of the attempt to copy the rows.")] = 1
    replica: Annotated[str, Field("Replica that reads the backup.")] = ""
    tables: Annotated[
        tuple[str, ...], Field("Tables with rows, as the backup names them.", maxItems=MAX_OBJECTS)
    ] = ()
    views: Annotated[
        tuple[str, ...], Field("Views, dictionaries and tables without rows.", maxItems=MAX_OBJECTS)
    ] = ()
    skipped: Annotated[
        tuple[str, ...], Field("Objects that are not restored, and why.", maxItems=MAX_OBJECTS)
    ] = ()
    read_bytes: Annotated[int, Field("Bytes read so far.", format="int64")] = 0
    total_bytes: Annotated[
        int, Field("Size of the tables; 0 if it is not known.", format="int64")
    ] = 0
    rows: Annotated[int, Field("Rows restored.", format="int64")] = 0
    started_at: Annotated[datetime | None, Field("Start time.")] = None
    finished_at: Annotated[datetime | None, Field("End time.")] = None

    @property
    def ended(self) -> bool:
        return self.step in (Step.DONE, Step.FAILED)

    def at(self, step: Step, message: str = "") -> "TableRestore":
        return replace(self, step=step, message=message, statement_sent=False)


def requested_tables(warehouse: ReadOnlyDocument) -> TableRequest | None:
    text = (warehouse["metadata"].get("annotations") or {}).get(RESTORE_TABLES)
    return parse_request(text) if text else None


def recorded_tables(warehouse: ReadOnlyDocument) -> TableRestore | None:
    status = (warehouse.get("status") or {}).get(STATUS_KEY)
    return read(TableRestore, status) if status and parse_request(status["request"]) else None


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
