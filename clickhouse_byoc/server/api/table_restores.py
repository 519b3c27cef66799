"""Restores one table or database from a backup into the running warehouse."""

from __future__ import annotations

from typing import Annotated, Literal
from uuid import UUID

from fastapi import APIRouter, Response
from pydantic import AwareDatetime

from clickhouse_byoc.contract.table_restore import Step, TableRestore, current_table_restore
from clickhouse_byoc.operations.backups.table_restores import (
    Selection,
    TableRestores,
    describe_progress,
)
from clickhouse_byoc.server.api.access import ServiceAccess, on_service
from clickhouse_byoc.server.api.answers import everyday as answers
from clickhouse_byoc.server.api.backups import backups_of, require_backup
from clickhouse_byoc.server.api.bodies import Body
from clickhouse_byoc.server.api.describing import describe
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.api.services.lifecycle import SERVICE, require_primary
from clickhouse_byoc.server.identity.permissions import Permission

RESTORE = SERVICE + "/tableRestore"
STATES: dict[Step, Literal["in_progress", "done", "failed"]] = {
    Step.DONE: "done",
    Step.FAILED: "failed",
}
Restorer = Annotated[ServiceAccess, on_service(Permission.MANAGE_BACKUPS, Permission.SQL_ADMIN)]
"""A restore needs SQL_ADMIN because it creates tables and row policies."""

router = APIRouter()


class NewTableRestore(Body):
    table: str | None = None
    """`DATABASE.TABLE`. Give either this or `database`."""
    database: str | None = None
    """Restores all tables, views and dictionaries of this database."""
    new_name: str | None = None
    """Default: the name in the backup."""
    backup_id: UUID | None = None
    """Default: the newest complete backup."""
    at: AwareDatetime | None = None
    """Uses the newest backup that started by this time."""
    without_ttl: bool = False
    """Removes TTLs, to keep the rows that have expired since the backup."""
    rows_only: bool = False
    """Leaves out indexes, projections, constraints and TTLs, for a table that cannot be created."""


@router.get(RESTORE)
@describe("Get the restore of a table or database", answers.TableRestore, added=True)
def table_restore(
    access: Annotated[ServiceAccess, on_service(Permission.VIEW_BACKUPS)],
) -> Response:
    """The one that is running, or else the last one."""
    warehouse = access.service.warehouse
    if (found := current_table_restore(warehouse) if warehouse else None) is None:
        raise ApiError(Problem.NOT_FOUND, "No table has been restored into the service.")
    return success(access.request, document(found))


@router.post(RESTORE)
@describe("Restore a table or database", answers.TableRestore, added=True)
def start(access: Restorer, body: NewTableRestore) -> Response:
    """Answers at once. No existing table is changed, and one restore runs at a time."""
    require_primary(access, "Backups belong")
    backup = require_backup(access, body.backup_id)["metadata"]["name"] if body.backup_id else None
    selection = Selection(
        table=body.table,
        database=body.database,
        new_name=body.new_name,
        without_ttl=body.without_ttl,
        rows_only=body.rows_only,
    )
    found = TableRestores(backups=backups_of(access)).start(
        access.service.warehouse_name, selection, backup=backup, at=body.at
    )
    asked = found.request
    after = {"name": asked.backup, "source": asked.source, "target": asked.target}
    access.record("backup_table_restore", service_id=access.service_id, after=after)
    return success(access.request, document(found))


@router.delete(RESTORE)
@describe("Cancel the restore of a table or database", added=True)
def cancel(access: Restorer) -> Response:
    """What it has copied is removed."""
    require_primary(access, "Backups belong")
    TableRestores(backups=backups_of(access)).cancel(access.service.warehouse_name)
    access.record("backup_table_restore_cancel", service_id=access.service_id)
    return success(access.request)


def document(found: TableRestore) -> answers.TableRestore:
    return answers.TableRestore(
        state=STATES.get(found.step, "in_progress"),
        backup_name=found.request.backup,
        source=found.request.source,
        target=found.request.target,
        progress=describe_progress(found),
        error=found.message if found.step is Step.FAILED else None,
        read_bytes=min(found.read_bytes, found.total_bytes or found.read_bytes),
        total_bytes=found.total_bytes,
        rows=found.rows,
        tables=found.whole(found.tables),
        views=found.whole(found.views),
        skipped=found.skipped,
        missing=[f"{each.name}: {each.reason}" for each in found.missing],
        warnings=found.warnings,
        started_at=found.started_at,
        finished_at=found.finished_at,
    )
