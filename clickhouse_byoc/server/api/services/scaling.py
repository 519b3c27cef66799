"""Size, scaling schedule and upgrade window of a service."""

from __future__ import annotations

from datetime import UTC, datetime
from typing import Annotated, Any

from fastapi import APIRouter, Response

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.objects import service_from
from clickhouse_byoc.contract.releases import WINDOW_HOURS
from clickhouse_byoc.contract.scaling import DAYS
from clickhouse_byoc.operations.services.scaling import Scaling
from clickhouse_byoc.operations.services.weekly_schedule import SUNDAY_FIRST, WeeklyEntry, rules
from clickhouse_byoc.server.api.access import ServiceAccess, on_service
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.api.services.bodies import (
    EntryBody,
    ScalingBody,
    ScheduleBody,
    WindowBody,
)
from clickhouse_byoc.server.api.services.lifecycle import (
    SERVICE,
    record_changes,
    require_warehouse,
    services_of,
    warehouses_of,
)
from clickhouse_byoc.server.api.services.responses import changed_answer
from clickhouse_byoc.server.identity.permissions import Permission
from clickhouse_byoc.server.services.scaling_document import base_sizes, schedule_document

router = APIRouter()
Scaler = Annotated[ServiceAccess, on_service(Permission.MANAGE_SCALING)]
Manager = Annotated[ServiceAccess, on_service(Permission.MANAGE_SERVICE)]
Viewer = Annotated[ServiceAccess, on_service(Permission.VIEW_SERVICE)]


@router.patch(SERVICE + "/replicaScaling")
@router.patch(SERVICE + "/scaling")
def change_scaling(known: Scaler, asked: ScalingBody) -> Response:
    """`scaling` is the deprecated path."""
    record_changes(known, services_of(known).rescale(known.service.name, asked.scaling()))
    return changed_answer(known)


@router.get(SERVICE + "/scalingSchedule")
def schedule(known: Viewer) -> Response:
    if not known.service.spec.schedule:
        raise ApiError(Problem.NOT_FOUND, "The service has no scaling schedule.")
    return success(known.request, schedule_document(known.service.spec, known.service.status))


@router.post(SERVICE + "/scalingSchedule")
def replace_schedule(known: Scaler, asked: ScheduleBody) -> Response:
    """An empty list removes the schedule."""
    if not asked.entries:
        remove(known)
        return success(known.request, {"entries": [], "baseConfig": {}})
    base = base_sizes(known.service.spec, known.service.status)
    own = {
        "autoscaling_mode": base.mode,
        "idle_scaling": base.sleeps,
        "idle_timeout_minutes": base.idle_minutes,
    }
    entries = [entry_of(each, own) for each in asked.entries]
    today = datetime.now(UTC).date()
    changed = services_of(known).edit(
        known.service.name, lambda spec: {"schedule": rules(entries, spec, today)}
    )
    known.record("service_update_autoscaling_schedule", service_id=known.service_id)
    return success(
        known.request, schedule_document(service_from(changed), changed.get("status") or {})
    )


def entry_of(asked: EntryBody, own: dict[str, Any]) -> WeeklyEntry:
    try:
        return asked.entry(own)
    except ValueError as error:
        raise ApiError(Problem.BAD_REQUEST, f"entries.{asked.name}: {error}") from None


@router.delete(SERVICE + "/scalingSchedule")
def delete_schedule(known: Scaler) -> Response:
    remove(known)
    return success(known.request)


def remove(known: ServiceAccess) -> None:
    """Restores the sizes from before an active entry."""
    services_of(known).rescale(known.service.name, Scaling(schedule=()))
    known.record("service_update_autoscaling_schedule", service_id=known.service_id)


@router.get(SERVICE + "/upgradeWindow")
def upgrade_window(known: Viewer) -> Response:
    window = known.service.warehouse_spec.window
    if window is None:
        raise ApiError(Problem.NOT_FOUND, "The service has no upgrade window.")
    return success(known.request, window_document(DAYS[window.weekday], window.start_hour))


def window_document(day: str, start_hour: int) -> Document:
    return {
        "weekday": SUNDAY_FIRST.index(day),
        "startHourUtc": start_hour,
        "duration": WINDOW_HOURS[1] - WINDOW_HOURS[0],
    }


@router.put(SERVICE + "/upgradeWindow")
def set_upgrade_window(known: Manager, asked: WindowBody) -> Response:
    day = SUNDAY_FIRST[asked.weekday]
    change_window(known, {"weekday": day, "startHourUtc": asked.start_hour_utc})
    return success(known.request, window_document(day, asked.start_hour_utc))


@router.delete(SERVICE + "/upgradeWindow")
def delete_upgrade_window(known: Manager) -> Response:
    change_window(known, None)
    return success(known.request)


def change_window(known: ServiceAccess, window: Document | None) -> None:
    if not known.service.spec.is_primary:
        raise ApiError(Problem.BAD_REQUEST, "cannot set upgrade window on a secondary service")
    require_warehouse(known)
    warehouses_of(known).change(known.service.warehouse_name, {"maintenanceWindow": window})
    known.record(
        "service_update_upgrade_window", service_id=known.service_id, after={"window": window}
    )
