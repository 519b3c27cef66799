"""The request to restore a table or a database into a running warehouse, and its state."""

import json
from collections.abc import Iterable, Sequence
from dataclasses import asdict, dataclass, fields, replace
from datetime import datetime
from enum import StrEnum
from typing import Annotated, Any

from clickhouse_byoc.contract.backup import MAX_MISSING_ENTRIES
from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.names import RESTORE_TABLES
from clickhouse_byoc.contract.restore import RAISES_VERSIONS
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
    without_ttl: bool = False
    rows_only: bool = False
    """The tables get only what reading their rows needs."""

    @property
    def source(self) -> str:
        return f"{self.database}.{self.table}" if self.table else self.database

    @property
    def target(self) -> str:
        return f"{self.new_database}.{self.new_table}" if self.table else self.new_database

    def new_name(self, table: str) -> tuple[str, str]:
        return self.new_database, self.new_table or table

    def as_text(self) -> str:
        return json.dumps({key: value for key, value in asdict(self).items() if value is not False})


def parse_request(text: str) -> TableRequest | None:
    """Returns None for text that is not a request."""
    try:
        given = json.loads(text)
        values: dict[str, Any] = {
            each.name: given[each.name] is True if each.type is bool else str(given[each.name])
            for each in fields(TableRequest)
            if each.name in given
        }
        found = TableRequest(**values)
    except ValueError, TypeError:
        return None
    return found if found.id.isalnum() and found.id.isascii() else None


REQUEST_TEXT = Conversion(str, parse_request, TableRequest.as_text)


@stored(required=())
@dataclass(frozen=True, kw_only=True)
class MissingObject:
    name: Annotated[str, Field("Name in the backup.")]
    reason: Annotated[str, Field("Why it is missing, and how to get its rows.")]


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
    attempt: Annotated[int, Field("Number of the round. A failure also starts a new one.")] = 1
    failures: Annotated[int, Field("Failed attempts at the current tables.")] = 0
    batch: Annotated[int, Field("Maximum number of tables in a round; 0 for all.")] = 0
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
    later: Annotated[
        tuple[str, ...], Field("Objects that wait for a later round.", maxItems=MAX_OBJECTS)
    ] = ()
    finished: Annotated[
        tuple[str, ...], Field("Objects that are restored, or have failed.", maxItems=MAX_OBJECTS)
    ] = ()
    missing: Annotated[
        tuple[MissingObject, ...],
        Field("Objects that have failed.", items="One object.", maxItems=MAX_OBJECTS),
    ] = ()
    warnings: Annotated[
        tuple[str, ...], Field("What to know about the restored tables.", cut=MAX_MISSING_ENTRIES)
    ] = ()
    read_bytes: Annotated[int, Field("Bytes read so far.", format="int64")] = 0
    total_bytes: Annotated[
        int, Field("Size of the tables; 0 if it is not known.", format="int64")
    ] = 0
    rows: Annotated[int, Field("Rows restored.", format="int64")] = 0
    started_at: Annotated[datetime | None, Field("Start time.")] = None
    finished_at: Annotated[datetime | None, Field("End time.")] = None
    raises_versions: Annotated[bool, RAISES_VERSIONS] = False

    @property
    def ended(self) -> bool:
        return self.step in (Step.DONE, Step.FAILED)

    @property
    def restored(self) -> list[str]:
        return [name for name in self.finished if not self.lacks(name)]

    def whole(self, names: Sequence[str]) -> list[str]:
        """Leaves out the objects that are not there when the restore has ended."""
        if self.step is not Step.FAILED:
            return list(names)
        restored = set(self.restored)
        return [name for name in names if name in restored]

    def lacks(self, name: str) -> bool:
        return any(each.name == name for each in self.missing)

    def in_round(self, names: Iterable[str]) -> list[str]:
        others = {*self.later, *self.finished}
        return [name for name in names if name not in others]

    def without(self, name: str, reason: str) -> TableRestore:
        """Only the first objects keep their reason, because an object's size is limited."""
        shown = reason if len(self.missing) < MAX_MISSING_ENTRIES else "it has failed too"
        missing = (*self.missing, MissingObject(name=name, reason=shown))
        return replace(self, finished=(*self.finished, name), missing=missing)

    def in_next_round(self, message: str = "") -> TableRestore:
        return replace(self, attempt=self.attempt + 1, read_bytes=0).at(Step.PREPARING, message)

    def at(self, step: Step, message: str = "") -> TableRestore:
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
