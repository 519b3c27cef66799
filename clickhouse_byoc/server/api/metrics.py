"""Metrics of services, read from the Prometheus of their infrastructure. No request reaches a
service, so none wakes it."""

from __future__ import annotations

import math
import re
from collections.abc import Callable, Hashable, Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from operator import methodcaller
from typing import Annotated
from urllib.parse import urlsplit
from uuid import UUID

from fastapi import APIRouter, Depends, Query, Response

from clickhouse_byoc.clouds.cloud import find_cloud
from clickhouse_byoc.common.prometheus import Prometheus, Series
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.panels.deployment import DEPLOYMENT, NODES
from clickhouse_byoc.panels.panel import SCRAPE_INTERVAL, Board, Line, Panel, query
from clickhouse_byoc.panels.service import SERVICE
from clickhouse_byoc.panels.warehouse import KEEPERS, WAREHOUSE
from clickhouse_byoc.server.api.access import (
    Access,
    OrganizationAccess,
    ServiceAccess,
    on_organization,
    on_service,
    unlimited_access,
)
from clickhouse_byoc.server.api.answers import monitoring as answers
from clickhouse_byoc.server.api.answers.base import Raw
from clickhouse_byoc.server.api.describing import JSON, describe
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.api.responses import json_response, json_value, success
from clickhouse_byoc.server.api.visibility import require_all_services, visibility_of
from clickhouse_byoc.server.clusters.cluster_state import uid_of
from clickhouse_byoc.server.clusters.clusters import KnownService
from clickhouse_byoc.server.database.tables.base import now
from clickhouse_byoc.server.database.tables.infrastructure import Infrastructure
from clickhouse_byoc.server.identity.permissions import Permission
from clickhouse_byoc.server.metrics.connections import Answer
from clickhouse_byoc.server.metrics.exposition import Exposition, ServiceLabels
from clickhouse_byoc.server.services.service_state import state_inputs, state_of
from clickhouse_byoc.telemetry.service_samples import selector

ORGANIZATION_PATH = "/organizations/{organization_id}"
INFRASTRUCTURE_PATH = ORGANIZATION_PATH + "/byocInfrastructure/{infrastructure_id}"
SERVICE_PATH = ORGANIZATION_PATH + "/services/{service_id}"
TEXT = "text/plain; version=0.0.4; charset=utf-8"
MAX_POINTS, DEFAULT_POINTS = 1500, 240
MAX_RANGE = timedelta(days=31)
HOUR = timedelta(hours=1)

BOARDS = {board.name: board for board in (DEPLOYMENT, NODES, WAREHOUSE, KEEPERS)}
"""The boards about a whole infrastructure."""

Moment = Annotated[datetime | None, Query()]
Step = Annotated[int | None, Query(ge=int(SCRAPE_INTERVAL.total_seconds()))]

router = APIRouter()


@router.get(ORGANIZATION_PATH + "/prometheus/discovery")
@describe("List scrape targets", Raw(JSON, list[answers.ScrapeTarget]))
def discovery(
    access: Annotated[OrganizationAccess, on_organization()], filtered_metrics: bool = True
) -> Response:
    """For `http_sd_configs` of Prometheus. The answer has no envelope."""
    address = urlsplit(access.plane.settings.public_url)
    port = address.port or (443 if address.scheme == "https" else 80)
    target = f"{address.hostname}:{port}"
    found = [
        answers.ScrapeTarget(
            targets=[target],
            labels=discovery_labels(access, each, address.scheme, filtered_metrics),
        )
        for each in visible_services(access)
        if "deletionTimestamp" not in each.document["metadata"]
    ]
    return json_response(json_value(found))


@router.get(ORGANIZATION_PATH + "/prometheus")
@describe("Scrape all services", Raw("text/plain"))
def organization_metrics(
    access: Annotated[OrganizationAccess, on_organization()], filtered_metrics: bool = True
) -> Response:
    """In the text format of Prometheus. It never wakes a service."""
    return exposition(access, visible_services(access), filtered=filtered_metrics)


@router.get(SERVICE_PATH + "/prometheus")
@describe("Scrape a service", Raw("text/plain"))
def service_metrics(
    _: Annotated[Access, Depends(unlimited_access)],
    access: Annotated[ServiceAccess, on_service(Permission.VIEW_SERVICE)],
    filtered_metrics: bool = True,
) -> Response:
    """Does not count against the key's rate limit, which many services would exceed."""
    return exposition(access, [access.service], filtered=filtered_metrics)


@router.get(SERVICE_PATH + "/metrics")
@describe("Get charts of a service", answers.Charts, added=True)
def charts(
    access: Annotated[ServiceAccess, on_service(Permission.VIEW_SERVICE)],
    panel: Annotated[list[str], Query()] = [],  # noqa: B006 - FastAPI copies it
    from_: Annotated[datetime | None, Query(alias="from")] = None,
    to: Moment = None,
    step: Step = None,
) -> Response:
    """From stored metrics, so it never wakes the service."""
    board = replace(SERVICE, panels=tuple(panels_named(panel)))
    scope = dict(zip(SERVICE.scope, names_of(access.service), strict=True))
    period = chart_range(from_, to, step)
    return chart_response(access, access.service.infrastructure, board, scope, period)


@router.get(INFRASTRUCTURE_PATH + "/metrics")
@describe("Get charts of an infrastructure", answers.Charts, added=True)
def infrastructure_charts(
    access: Annotated[OrganizationAccess, on_organization(Permission.VIEW)],
    infrastructure_id: UUID,
    board: str = DEPLOYMENT.name,
    from_: Annotated[datetime | None, Query(alias="from")] = None,
    to: Moment = None,
    step: Step = None,
) -> Response:
    """Its series name services, so the caller must be allowed to view all of them."""
    found = access.plane.infrastructures.find(access.organization_id, infrastructure_id)
    if board not in BOARDS:
        raise ApiError(Problem.BAD_REQUEST, f"board: {board!r} is not one of {', '.join(BOARDS)}")
    require_all_services(access)
    return chart_response(access, found, BOARDS[board], {}, chart_range(from_, to, step))


def chart_response(
    access: OrganizationAccess | ServiceAccess,
    infrastructure: Infrastructure,
    board: Board,
    scope: Mapping[str, str],
    period: tuple[int, int, int],
) -> Response:
    start, end, seconds = period
    storage = find_cloud(infrastructure.cloud_provider).storage_type
    open_labels = [name for name in board.scope if name not in scope]

    def read(prometheus: Prometheus) -> list[answers.Panel]:
        def series(panel: Panel, line: Line) -> Iterable[Series]:
            text = query(panel, line, scope, timedelta(seconds=seconds), storage)
            return prometheus.range(text, start_s=start, end_s=end, step_s=seconds)

        return [
            panel_document(each, [(line, series(each, line)) for line in each.lines], open_labels)
            for each in board.panels
        ]

    panels = ask_shared(access, infrastructure, ("charts", board, *scope.values(), period), read)
    return success(access.request, answers.Charts(from_=start, to=end, step=seconds, panels=panels))


def ask_shared(
    access: OrganizationAccess,
    infrastructure: Infrastructure,
    subject: Hashable,
    question: Callable[[Prometheus], Answer],
) -> Answer:
    """All callers that ask about the same subject between two scrapes share one answer."""
    plane = access.plane
    return plane.readings.read(
        (infrastructure.id, subject),
        lambda: plane.metrics.ask(plane.clusters, infrastructure, question),
        max_age=SCRAPE_INTERVAL,
    )


def panels_named(names: Sequence[str]) -> Sequence[Panel]:
    known = {each.name: each for each in SERVICE.panels}
    unknown = [name for name in names if name not in known]
    if unknown:
        raise ApiError(
            Problem.BAD_REQUEST, f"panel: {unknown[0]!r} is not one of {', '.join(known)}"
        )
    return [known[name] for name in names] or SERVICE.panels


def chart_range(
    start: datetime | None, end: datetime | None, step: int | None
) -> tuple[int, int, int]:
    """Seconds since 1970, and the step in seconds. Bounds are multiples of the step, so that a
    chart that is refreshed keeps its points."""
    end = end or now()
    start = start or end - HOUR
    if start.tzinfo is None or end.tzinfo is None:
        raise ApiError(Problem.BAD_REQUEST, "from, to: need a time zone, such as Z")
    length_s = (end - start).total_seconds()
    if not 0 < length_s <= MAX_RANGE.total_seconds():
        raise ApiError(Problem.BAD_REQUEST, "from, to: must be up to 31 days apart, in order")
    shortest = int(SCRAPE_INTERVAL.total_seconds())
    step_s = step or max(math.ceil(length_s / DEFAULT_POINTS / shortest), 1) * shortest
    if length_s / step_s > MAX_POINTS:
        raise ApiError(
            Problem.BAD_REQUEST,
            f"step: must be at least {math.ceil(length_s / MAX_POINTS)} for this range",
        )
    first, last = (int(each.timestamp()) // step_s * step_s for each in (start, end))
    return first, last, step_s


def panel_document(
    panel: Panel, lines: Iterable[tuple[Line, Iterable[Series]]], open_labels: Sequence[str]
) -> answers.Panel:
    """A point is a pair of seconds since 1970 and value. Times without a value are missing.

    `of` names what the series is about, if there are several with the same name."""
    return answers.Panel(
        name=panel.name,
        title=panel.title,
        question=panel.question,
        topic=panel.topic,
        unit=panel.unit,
        limit=panel.limit.value if panel.limit else None,
        limit_is_minimum=panel.limit.below if panel.limit else None,
        series=[
            answers.Series(
                name=line.name,
                replica=each.labels.get("pod") if line.by == "pod" else None,
                of=", ".join(
                    each.labels[label] for label in (*open_labels, line.by) if label in each.labels
                ),
                points=[
                    [int(at), float(value)]
                    for at, value in each.points
                    if math.isfinite(float(value))
                ],
            )
            for line, found in lines
            for each in found
        ],
    )


def visible_services(access: OrganizationAccess) -> list[KnownService]:
    visibility, services = visibility_of(access), access.plane.clusters.services
    return [
        each for each in services(access.organization_id) if visibility.shows(uid_of(each.document))
    ]


def exposition(
    access: OrganizationAccess, services: Sequence[KnownService], *, filtered: bool
) -> Response:
    """Services whose metrics cannot be read still have their state."""
    found, plane = Exposition(), access.plane
    infrastructures = {each.infrastructure.id: each.infrastructure for each in services}
    for infrastructure in infrastructures.values():
        own = [each for each in services if each.infrastructure.id == infrastructure.id]
        named = {names_of(each): service_labels(access, each) for each in own}
        asked = selector(*(names_of(own[0]) if len(own) == 1 else ()), filtered=filtered)
        try:
            text = plane.metrics.ask(plane.clusters, infrastructure, methodcaller("latest", asked))
        except OperationError:  # the answer marks them as incomplete
            found.add_info(named.values(), complete=False)
        else:
            found.add_info(named.values(), complete=True)
            found.add(text, named)
    return Response(found.text, media_type=TEXT)


def names_of(service: KnownService) -> tuple[str, str]:
    return service.warehouse_name, service.name


def service_labels(access: OrganizationAccess, service: KnownService) -> ServiceLabels:
    return ServiceLabels(
        organization_id=access.organization_id,
        service_id=uid_of(service.document),
        name=service.spec.shown_name,
        state=state_of(state_inputs(service.spec, service.status)),
        version=".".join(service.status.version.split(".")[:2]),
    )


def discovery_labels(
    access: OrganizationAccess, service: KnownService, scheme: str, filtered: bool
) -> dict[str, str]:
    service_id = uid_of(service.document)
    path = SERVICE_PATH.format(organization_id=access.organization_id, service_id=service_id)
    labels = {
        "__scheme__": scheme,
        "__metrics_path__": f"/v1{path}/prometheus",
        "__param_filtered_metrics": str(filtered).lower(),
        "clickhouse_org_id": str(access.organization_id),
        "clickhouse_service_id": str(service_id),
        "clickhouse_discovery_service_name": service.spec.shown_name,
        "__meta_clickhouse_region": service.infrastructure.region_id,
        "__meta_clickhouse_provider": service.infrastructure.cloud_provider,
    }
    for name, value in service.spec.tags:
        key = re.sub(r"\W", "_", name, flags=re.ASCII)
        labels[f"__meta_clickhouse_tag_{key}"] = value
        labels[f"__meta_clickhouse_tagpresent_{key}"] = "true"
    return labels
