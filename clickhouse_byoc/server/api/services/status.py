"""Reports what a service is doing. The cloud's API has no such routes.

No request reaches the service, so none wakes it.
"""

from __future__ import annotations

from datetime import timedelta
from typing import Annotated

from fastapi import APIRouter, Query, Response

from clickhouse_byoc.errors import UnreachableError
from clickhouse_byoc.operations.services.events import service_events
from clickhouse_byoc.server.api.access import ServiceAccess, on_service
from clickhouse_byoc.server.api.answers import status as answers
from clickhouse_byoc.server.api.describing import describe
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.api.services.lifecycle import SERVICE
from clickhouse_byoc.server.database.tables.base import now
from clickhouse_byoc.server.identity.permissions import Permission
from clickhouse_byoc.server.services.autoscaling_document import autoscaling_document
from clickhouse_byoc.server.services.status_document import status_document

MAX_EVENTS_AGE = timedelta(seconds=15)
"""A change of the service's object invalidates the cached events at once."""

router = APIRouter()
Viewer = Annotated[ServiceAccess, on_service(Permission.VIEW_SERVICE)]


@router.get(SERVICE + "/status")
@describe("Get the replicas and warehouse of a service", answers.ServiceStatus, added=True)
def service_status(access: Viewer) -> Response:
    """Each replica with the progress of its copy, the last change, and the warehouse's services."""
    service = access.service
    members = (
        each
        for each in access.plane.rendered.of(service.infrastructure, service.state).services
        if each.spec.warehouse == service.warehouse_name
        and access.may(Permission.VIEW_SERVICE, each.id)
    )
    return success(access.request, status_document(service, members))


@router.get(SERVICE + "/autoscaling")
@describe("Explain the size of a service", answers.Autoscaling, added=True)
def autoscaling(access: Viewer) -> Response:
    """What the autoscaler measured and decided, what comes next, and the price of each size."""
    prices, place = access.plane.prices, access.service.infrastructure
    rates = prices.rates(place.cloud_provider, place.region_id)
    return success(access.request, autoscaling_document(access.service, rates, prices.fee, now()))


@router.get(SERVICE + "/events")
@describe("List the events of a service", list[answers.ServiceEvent], added=True)
def events(access: Viewer, limit: Annotated[int, Query(ge=1, le=1000)] = 100) -> Response:
    """What the controller did in the last hour, newest first."""
    service, plane = access.service, access.plane
    if not service.state.is_current:
        raise UnreachableError("The cluster cannot be reached.", service.state.problem)
    found = plane.readings.read(
        ("events", access.service_id, service.document["metadata"]["resourceVersion"]),
        lambda: service_events(plane.clusters.cluster(service.infrastructure), service.spec),
        max_age=MAX_EVENTS_AGE,
    )
    return success(
        access.request, [answers.ServiceEvent.from_record(each) for each in found[:limit]]
    )
