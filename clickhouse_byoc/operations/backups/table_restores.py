"""Restores one table or database from a backup into its running warehouse."""

from __future__ import annotations

import secrets
from dataclasses import dataclass
from datetime import datetime, timedelta

from clickhouse_byoc.contract.backup import Backup
from clickhouse_byoc.contract.backup_record import backup_from
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.names import RESTORE_TABLES
from clickhouse_byoc.contract.restore import RestoreFrom, RestorePhase
from clickhouse_byoc.contract.table_restore import (
    Step,
    TableRequest,
    TableRestore,
    current_table_restore,
)
from clickhouse_byoc.contract.unreadable import parse_readable
from clickhouse_byoc.contract.users import SYSTEM_DATABASES
from clickhouse_byoc.errors import ChangedMeanwhileError, InvalidRequestError, OperationError
from clickhouse_byoc.operations.backups.backups import Backups
from clickhouse_byoc.operations.backups.restore_source import no_usable_backup
from clickhouse_byoc.operations.backups.view import BackupView, format_bytes
from clickhouse_byoc.operations.cluster import BACKUP, WAREHOUSE
from clickhouse_byoc.operations.existing_objects import existing_object
from clickhouse_byoc.operations.plain_text import control_character_problem
from clickhouse_byoc.operations.services.copy_progress import COPIED_SEPARATOR
from clickhouse_byoc.operations.waiting import Progress, no_progress, wait_until
from clickhouse_byoc.sql.definition import plain_items
from clickhouse_byoc.sql.statement import unquote_text
from clickhouse_byoc.warehouses.backups.restore import choose
from clickhouse_byoc.warehouses.backups.table_plan import OWN_PREFIX

STEP_TEXTS = {
    Step.PREPARING: "Reading the definitions",
    Step.COPYING: "Copying the rows",
    Step.REPLICATING: "Waiting for the other replicas",
    Step.RENAMING: "Giving the tables their names",
    Step.VIEWS: "Restoring views and dictionaries",
    Step.CLEANING_UP: "Cleaning up",
    Step.DONE: "Done",
    Step.FAILED: "Failed",
}


@dataclass(frozen=True, kw_only=True)
class Selection:
    """Names are written as in SQL. Quotes are only needed for a name with a dot."""

    table: str | None = None
    database: str | None = None
    new_name: str | None = None
    without_ttl: bool = False
    rows_only: bool = False

    def request(self, backup: str) -> TableRequest:
        if (self.table is None) == (self.database is None):
            raise InvalidRequestError("Name either a table or a database to restore.")
        if self.table is not None:
            *place, table = split_name("table", self.table, most=2)
            database = place[0] if place else "default"
            *place, new_table = split_name("newName", self.new_name or self.table, most=2)
            new_database = place[0] if place else database
        else:
            [database] = split_name("database", self.database or "", most=1)
            [new_database] = split_name("newName", self.new_name or self.database or "", most=1)
            table = new_table = ""
        for place_name, name in ((database, table), (new_database, new_table)):
            if place_name in SYSTEM_DATABASES or (name or place_name).startswith(OWN_PREFIX):
                shown = f"{place_name}.{name}".rstrip(".")
                raise InvalidRequestError(f"{shown} belongs to the server, and is not restored.")
        return TableRequest(
            id=secrets.token_hex(4),
            backup=backup,
            database=database,
            table=table,
            new_database=new_database,
            new_table=new_table,
            without_ttl=self.without_ttl,
            rows_only=self.rows_only,
        )


def split_name(field: str, text: str, *, most: int) -> list[str]:
    dots = [item.start for item in plain_items(text) if item.text == "."]
    edges = zip([-1, *dots], [*dots, len(text)], strict=True)
    parts = [text[start + 1 : end].strip() for start, end in edges]
    is_open = any(part[:1] in "`\"'" and (len(part) < 3 or part[-1] != part[0]) for part in parts)
    if len(parts) > most or is_open or control_character_problem(text):
        form = "DATABASE.TABLE" if most > 1 else "the name of a database"
        raise InvalidRequestError(
            f"{field}: {text!r} is not {form}.", "Put a name that contains a dot in backquotes."
        )
    return [unquote_text(part) for part in parts]


@dataclass(frozen=True, kw_only=True)
class TableRestores:
    backups: Backups

    def start(
        self,
        warehouse: str,
        selection: Selection,
        *,
        backup: str | None = None,
        at: datetime | None = None,
    ) -> TableRestore:
        """Uses `backup` if given, else the newest backup that has the table or the database, of
        those that started by `at`."""
        cluster, namespace = self.backups.cluster, self.backups.namespace
        wanted = selection.request("")
        if backup and at:
            raise InvalidRequestError("Name either a backup or a time, not both.")
        document = self.backups.require_warehouse(warehouse)
        if (other := current_table_restore(document)) and not other.ended:
            raise OperationError(
                f"{other.request.source} is still being restored into {warehouse}.",
                "Wait until that has ended, or cancel it.",
            )
        if self.backups.primary_of(warehouse).get("desired") == "Stopped":
            raise OperationError(
                f"The primary service of {warehouse} is stopped.", "Start it first."
            )
        request = selection.request(self.choose_backup(warehouse, wanted, backup, at))
        change = {
            "resourceVersion": document["metadata"]["resourceVersion"],
            "annotations": {RESTORE_TABLES: request.as_text()},
        }
        try:
            cluster.patch(WAREHOUSE, warehouse, namespace, {"metadata": change})
        except ChangedMeanwhileError:
            return self.start(warehouse, selection, backup=backup, at=at)
        return TableRestore(request=request)

    def choose_backup(
        self, warehouse: str, wanted: TableRequest, backup: str | None, at: datetime | None
    ) -> str:
        if backup:
            self.backups.get(backup)  # suggests a name
        found = self.backups.cluster.list(BACKUP, self.backups.namespace)
        known = parse_readable(backup_from, found)
        asked = RestoreFrom(backup=backup or "", warehouse=warehouse, at=at)
        # A trimmed backup lists a table only if it is the last one that has it.
        chosen = choose(
            asked, known, lambda each: has_rows_of(each, wanted) or bool(at and each.trimmed_tables)
        )
        if chosen.phase is not RestorePhase.CHOSEN:
            raise no_usable_backup(chosen.message, warehouse, known)
        return chosen.backup

    def describe_newer(self, warehouse: str, chosen: BackupView, at: datetime | None) -> str:
        """Returns a sentence if a restore passes over newer backups."""
        since = chosen.started_at
        newer = [
            each
            for each in self.backups.all(warehouse)
            if each.phase == "Done" and since and each.started_at and since < each.started_at
            if at is None or each.started_at <= at
        ]
        if not newer:
            return self.backups.describe_newer(warehouse, at)
        unsure = next((each for each in newer if each.tables_omitted), None)
        return "No newer complete backup lists rows of it." + (
            f" {unsure.name} does not list all its tables: to try it, pass --backup {unsure.name}."
            if unsure
            else ""
        )

    def current(self, warehouse: str) -> TableRestore | None:
        cluster, namespace = self.backups.cluster, self.backups.namespace
        return current_table_restore(existing_object(cluster, WAREHOUSE, warehouse, namespace))

    def cancel(self, warehouse: str) -> TableRestore:
        """A restore that is already renaming its tables finishes anyway."""
        found = self.current(warehouse)
        if found is None or found.ended:
            raise OperationError(f"Nothing is being restored into {warehouse}.")
        change = {"metadata": {"annotations": {RESTORE_TABLES: None}}}
        self.backups.cluster.patch(WAREHOUSE, warehouse, self.backups.namespace, change)
        return found

    def wait(
        self, warehouse: str, of: TableRequest, timeout: timedelta, progress: Progress = no_progress
    ) -> TableRestore:
        """Returns the restore when it has ended, also if it has failed."""
        gone = TableRestore(request=of).at(Step.FAILED, "it was cancelled")

        def read(document: Document) -> TableRestore:
            found = current_table_restore(document)
            return found if found and found.request == of else gone

        found = wait_until(
            self.backups.cluster,
            WAREHOUSE,
            warehouse,
            self.backups.namespace,
            read=read,
            describe=describe_progress,
            reached=lambda state: state is None or state.ended,
            timeout=timeout,
            progress=progress,
            advances=lambda state: state.read_bytes,
        )
        return found or gone


def has_rows_of(backup: Backup, wanted: TableRequest) -> bool:
    """Only tables with rows have statistics, so a table that was created again empty does not hide
    the dropped one."""
    return any(
        each.database == wanted.database and wanted.table in ("", each.table)
        for each in backup.tables
    )


def describe_progress(state: TableRestore) -> str:
    if state.started_at is None and not state.ended:
        return "Waiting for the controller to begin"
    text = STEP_TEXTS[state.step]
    if state.waiting_for:
        return f"{text}; waiting, because {state.waiting_for}"
    if state.step is Step.COPYING and state.read_bytes and state.total_bytes:
        read = format_bytes(min(state.read_bytes, state.total_bytes))
        return f"{text}{COPIED_SEPARATOR}{read} of {format_bytes(state.total_bytes)}"
    return f"{text}; {state.message}" if state.step is Step.PREPARING and state.message else text
