"""Backups of a service's warehouse, and their schedule. The primary writes them, so they are listed
there."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Annotated, Any, Literal
from uuid import UUID

from fastapi import APIRouter, Response
from pydantic import Field, field_validator

from clickhouse_byoc.contract.backup import BackupPhase
from clickhouse_byoc.contract.backup_plan import BackupPlan
from clickhouse_byoc.contract.backup_record import backup_from, requested_backup
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.limits import PERIOD_HOURS, PERIOD_HOURS_WITH_START, RETENTION_HOURS
from clickhouse_byoc.contract.schemas.records import read
from clickhouse_byoc.contract.unreadable import parse_readable
from clickhouse_byoc.contract.warehouse_status import warehouse_status_of
from clickhouse_byoc.operations.backups.backups import Backups
from clickhouse_byoc.operations.backups.requests import check_retention
from clickhouse_byoc.operations.backups.schedule import START_TIMES
from clickhouse_byoc.operations.backups.view import BackupView, backup_view
from clickhouse_byoc.operations.cluster import BACKUP
from clickhouse_byoc.operations.services.allowlist import shown_networks
from clickhouse_byoc.operations.warehouses.warehouses import Warehouses
from clickhouse_byoc.server.api.access import ServiceAccess, on_service
from clickhouse_byoc.server.api.answers import data as answers
from clickhouse_byoc.server.api.answers.base import as_stored
from clickhouse_byoc.server.api.answers.services import AllowedAddress
from clickhouse_byoc.server.api.bodies import Body
from clickhouse_byoc.server.api.describing import describe
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.api.services.lifecycle import require_primary
from clickhouse_byoc.server.clusters.cluster_state import uid_of
from clickhouse_byoc.server.database.tables.base import now
from clickhouse_byoc.server.identity.permissions import Permission
from clickhouse_byoc.warehouses.backups.chain import dependents

SERVICE_PATH = "/organizations/{organization_id}/services/{service_id}"
STATUSES: dict[BackupPhase, Literal["in_progress", "done", "error"]] = {
    BackupPhase.DONE: "done",
    BackupPhase.INCOMPLETE: "error",
    BackupPhase.FAILED: "error",
}
"""All other phases are in progress."""

router = APIRouter()


class Configuration(Body):
    """A field that is null gets its default. Absent fields stay unchanged."""

    backup_period_in_hours: int | None = None
    backup_retention_period_in_hours: int | None = None
    backup_start_time: str | None = None

    @field_validator("backup_period_in_hours")
    @classmethod
    def known_period(cls, hours: int | None) -> int | None:
        if hours is not None and hours not in PERIOD_HOURS:
            raise ValueError(f"must be one of {', '.join(map(str, PERIOD_HOURS))}")
        return hours

    @field_validator("backup_retention_period_in_hours")
    @classmethod
    def whole_days(cls, hours: int | None) -> int | None:
        if hours is not None and hours not in RETENTION_HOURS:
            raise ValueError(
                f"must be a multiple of 24 from {RETENTION_HOURS[0]} to {RETENTION_HOURS[-1]}"
            )
        return hours

    @field_validator("backup_start_time")
    @classmethod
    def full_hour(cls, time: str | None) -> str | None:
        if time is not None and time not in START_TIMES:
            raise ValueError("must be a valid time (HH:00)")
        return time


class NewBackup(Body):
    full: bool = False
    """Do not build on earlier backups."""
    retention_in_hours: int | None = Field(default=None, ge=1, le=RETENTION_HOURS[-1])
    """Default: that of the schedule."""


@router.get(SERVICE_PATH + "/backups")
@describe("List backups", list[answers.Backup])
def backups(access: Annotated[ServiceAccess, on_service(Permission.VIEW_BACKUPS)]) -> Response:
    """Newest first. Only the primary service of a warehouse has backups."""
    return success(access.request, [document(access, each) for each in found_backups(access)])


@router.get(SERVICE_PATH + "/backups/{backup_id}")
@describe("Get a backup", answers.Backup)
def backup(
    access: Annotated[ServiceAccess, on_service(Permission.VIEW_BACKUPS)], backup_id: UUID
) -> Response:
    found = require_backup(access, backup_id)
    result = document(access, found)
    result.details = with_contents(result.details, access, found)
    return success(access.request, result)


@router.post(SERVICE_PATH + "/backups")
@describe("Start a backup", answers.Backup, added=True)
def create(
    access: Annotated[ServiceAccess, on_service(Permission.MANAGE_BACKUPS)],
    asked: NewBackup | None = None,
) -> Response:
    """Answers at once. Follow its `status` in the list."""
    require_primary(access, "Backups belong")
    asked, operations = asked or NewBackup(), backups_of(access)
    made = operations.create(
        access.service.warehouse_name, full=asked.full, keep_hours=asked.retention_in_hours
    )
    access.record("backup_create", service_id=access.service_id, after={"name": made.name})
    created = operations.cluster.get(BACKUP, made.name, made.namespace)
    return success(access.request, document(access, created))


@router.delete(SERVICE_PATH + "/backups/{backup_id}")
@describe("Delete a backup", added=True)
def delete(
    access: Annotated[ServiceAccess, on_service(Permission.MANAGE_BACKUPS)], backup_id: UUID
) -> Response:
    """Its files are deleted too."""
    name = require_backup(access, backup_id)["metadata"]["name"]
    backups_of(access).delete(name, keep_files=False)
    access.record("backup_delete", service_id=access.service_id, before={"name": name})
    return success(access.request)


@router.get(SERVICE_PATH + "/backupConfiguration")
@describe("Get the backup schedule", answers.BackupSchedule)
def configuration(
    access: Annotated[ServiceAccess, on_service(Permission.VIEW_BACKUPS)],
) -> Response:
    plan = access.service.warehouse_spec.backup
    next_at = warehouse_status_of(access.service.warehouse).backups.next_at
    return success(
        access.request, replace(configuration_document(section_of(plan)), next_backup_at=next_at)
    )


@router.patch(SERVICE_PATH + "/backupConfiguration")
@describe("Change the backup schedule", answers.BackupSchedule)
def configure(
    access: Annotated[ServiceAccess, on_service(Permission.MANAGE_BACKUPS)], body: Configuration
) -> Response:
    require_primary(access, "Backups belong")
    before = section_of(access.service.warehouse_spec.backup)
    change = schedule_change(before, body.sent_fields())
    name = access.service.warehouse_name
    cluster = access.plane.clusters.cluster(access.service.infrastructure)
    if hours := body.backup_retention_period_in_hours:
        check_retention(cluster, access.service.warehouse_spec.backup, hours)
    Warehouses(cluster=cluster).change(name, {"backup": change})
    after = {key: value for key, value in (before | change).items() if value is not None}
    access.record(
        "service_update_backup_configuration",
        service_id=access.service_id,
        before=recorded_schedule(before),
        after=recorded_schedule(after),
    )
    return success(access.request, configuration_document(after))


def found_backups(access: ServiceAccess) -> list[Document]:
    """Returns the backups, newest first."""
    service = access.service
    if not service.spec.is_primary:
        return []
    backups = parse_readable(lambda each: (requested_backup(each), each), service.state.all(BACKUP))
    return [
        found
        for backup, found in sorted(backups, key=lambda each: each[0].created_at, reverse=True)
        if backup.warehouse == service.warehouse_name and not backup.deleting
    ]


def require_backup(access: ServiceAccess, backup_id: UUID) -> Document:
    for each in found_backups(access):
        if uid_of(each) == backup_id:
            return each
    raise ApiError(Problem.NOT_FOUND, f"The service has no backup {backup_id}.")


def backups_of(access: ServiceAccess) -> Backups:
    return Backups(cluster=access.plane.clusters.cluster(access.service.infrastructure))


def document(access: ServiceAccess, found: Document) -> answers.Backup:
    view = backup_view(found)
    started_at = view.started_at or view.created_at
    duration = view.duration_seconds
    status = STATUSES.get(BackupPhase(view.phase), "in_progress")
    if duration is None and started_at is not None and status == "in_progress":
        duration = int((now() - started_at).total_seconds())
    return answers.Backup(
        id=uid_of(found),
        status=status,
        service_id=access.service_id,
        started_at=started_at,
        finished_at=view.finished_at,
        size_in_bytes=view.size_bytes,
        duration_in_seconds=duration,
        type=as_stored(view.type or None),
        backup_name=view.name,
        bucket=own_bucket(view, found),
        details=answers.BackupDetails(
            phase=view.phase,
            message=view.message,
            trigger=view.trigger,
            base=view.base or None,
            files_written=view.files_written,
            total_size_in_bytes=view.total_bytes,
            rows=view.rows,
            expires_at=view.expires_at,
        ),
    )


def with_contents(
    details: answers.BackupDetails, access: ServiceAccess, found: Document
) -> answers.BackupDetails:
    """Returns details too large for a list. `dependents` are the backups that need its files."""
    view = backup_view(found)
    others = parse_readable(backup_from, access.service.state.all(BACKUP))
    own = [each for each in others if each.warehouse == view.warehouse]
    needing = dependents(backup_from(found), own)
    if view.protections is not None:
        details = replace(
            details,
            has_transparent_data_encryption=view.protections.encrypted,
            ip_access_list=[
                AllowedAddress(source=each.source, description=each.description)
                for each in shown_networks(view.protections.allowlist)
            ],
        )
    return replace(
        details,
        dependents=sorted(each.name for each in needing if not each.deleting),
        not_included=view.not_included,
        tables_omitted=view.tables_omitted + view.trimmed_tables,
        tables=[
            answers.BackupTable(name=f"{t.database}.{t.table}", rows=t.rows, size_in_bytes=t.bytes)
            for t in view.tables
        ],
    )


def own_bucket(view: BackupView, found: Document) -> answers.BackupBucket | None:
    """Returns None unless the bucket is the customer's own and is accessed with a role."""
    place = (found.get("status") or {}).get("place") or {}
    if not place.get("roleArn"):
        return None
    return answers.BackupBucket(
        bucket_provider="AWS",
        bucket_path=view.location,
        iam_role_arn=place["roleArn"],
        iam_role_session_name=place.get("roleSessionName"),
    )


def section_of(plan: BackupPlan) -> dict[str, Any]:
    """The fields of the backup section that the API can change."""
    return {
        "periodHours": plan.period_hours,
        "retentionHours": plan.retention_hours,
        "startTime": None if plan.start_hour is None else f"{plan.start_hour:02}:00",
    }


def configuration_document(section: Mapping[str, Any]) -> answers.BackupSchedule:
    plan = read(BackupPlan, section)
    return answers.BackupSchedule(
        backup_period_in_hours=int(plan.period.total_seconds() // 3600),
        backup_retention_period_in_hours=plan.retention_hours,
        backup_start_time=section.get("startTime"),
    )


def recorded_schedule(section: Mapping[str, Any]) -> dict[str, Any]:
    """Returns the values for an activity. The time of the next backup is not a setting."""
    return {k: v for k, v in vars(configuration_document(section)).items() if k != "next_backup_at"}


def schedule_change(before: Mapping[str, Any], given: Mapping[str, Any]) -> dict[str, Any]:
    """A merge patch for the backup section. A start time resets a period that does not fit it."""
    names = {
        "backup_period_in_hours": "periodHours",
        "backup_retention_period_in_hours": "retentionHours",
        "backup_start_time": "startTime",
    }
    change = {names[name]: value for name, value in given.items()}
    after = {**before, **change}
    fits = after.get("periodHours") in (None, *PERIOD_HOURS_WITH_START)
    if after.get("startTime") is None or fits:
        return change
    if change.get("periodHours") is not None:
        raise ApiError(
            Problem.BAD_REQUEST,
            "backupStartTime: A start time needs a period of 24 or 48 hours. Remove it for others.",
        )
    return {**change, "periodHours": PERIOD_HOURS_WITH_START[0]}
