"""Restart a service, put it to sleep, and rotate the data key of its warehouse."""

from __future__ import annotations

from typing import Annotated

from fastapi import APIRouter, Response

from clickhouse_byoc.operations.services.estimates import duration_of_new_replicas
from clickhouse_byoc.server.api.access import ServiceAccess, on_service
from clickhouse_byoc.server.api.answers import services as answers
from clickhouse_byoc.server.api.answers.maintenance import DataKey
from clickhouse_byoc.server.api.describing import describe
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.api.services.lifecycle import (
    SERVICE,
    require_primary,
    services_of,
    warehouses_of,
)
from clickhouse_byoc.server.api.services.responses import changed_answer
from clickhouse_byoc.server.identity.permissions import Permission
from clickhouse_byoc.server.services.scaling_document import duration_document

router = APIRouter()
Manager = Annotated[ServiceAccess, on_service(Permission.MANAGE_SERVICE)]
Viewer = Annotated[ServiceAccess, on_service(Permission.VIEW_SERVICE)]


@router.post(SERVICE + "/restart")
@describe("Restart a service", answers.RescaledService, added=True)
def restart(access: Manager) -> Response:
    """Replaces every replica without downtime. Each request starts a new restart."""
    services_of(access).restart(access.service.name)
    access.record("service_restart", service_id=access.service_id)
    return changed_answer(access, restart_duration(access).duration)


@router.get(SERVICE + "/restart/estimate")
@describe("Estimate the duration of a restart", answers.DurationEstimate, added=True)
def estimate_restart(access: Viewer) -> Response:
    """Without `duration` until the data has been measured."""
    return success(access.request, restart_duration(access))


def restart_duration(access: ServiceAccess) -> answers.DurationEstimate:
    duration = duration_of_new_replicas(access.service.spec, access.service.warehouse)
    return answers.DurationEstimate(duration=duration_document(duration))


@router.post(SERVICE + "/sleep")
@describe("Put a service to sleep", answers.Service, added=True)
def sleep(access: Manager) -> Response:
    """Takes effect at once, unless a query or other work keeps the service awake."""
    services_of(access).sleep(access.service.name)
    access.record("service_sleep", service_id=access.service_id)
    return changed_answer(access)


@router.post(SERVICE + "/dataKeys")
@describe("Rotate the data key", DataKey, added=True)
def rotate_data_key(access: Manager) -> Response:
    """Creates a data key for an encrypted warehouse, and replaces all its replicas to use it."""
    require_primary(access, "Data keys belong")
    number = warehouses_of(access).rotate_key(access.service.warehouse_name)
    access.record("service_rotate_data_key", service_id=access.service_id, after={"number": number})
    return success(access.request, DataKey(number=number))
