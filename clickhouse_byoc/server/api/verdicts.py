"""Reports whether a service or an infrastructure is healthy. The cloud's API has no such routes.

No request reaches a service, so none wakes it.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import partial
from typing import Annotated
from uuid import UUID

from fastapi import APIRouter, Response

from clickhouse_byoc.common.prometheus import Prometheus
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.alerts import (
    ActiveAlert,
    Scope,
    Verdict,
    active_alerts,
    scope_of,
    verdict_of,
)
from clickhouse_byoc.operations.services.health import read
from clickhouse_byoc.operations.services.view import service_view
from clickhouse_byoc.panels.panel import Board
from clickhouse_byoc.panels.service import SERVICE
from clickhouse_byoc.server.api.access import (
    OrganizationAccess,
    ServiceAccess,
    on_organization,
    on_service,
)
from clickhouse_byoc.server.api.answers import status as answers
from clickhouse_byoc.server.api.describing import describe
from clickhouse_byoc.server.api.metrics import (
    BOARDS,
    INFRASTRUCTURE_PATH,
    SERVICE_PATH,
    ask_shared,
    names_of,
)
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.api.visibility import require_all_services
from clickhouse_byoc.server.database.tables.infrastructure import Infrastructure
from clickhouse_byoc.server.identity.permissions import Permission
from clickhouse_byoc.server.services.progress_document import progress_document
from clickhouse_byoc.server.services.service_state import state_inputs, state_of
from clickhouse_byoc.server.services.service_verdict import WITH_REPLICAS, service_verdict

Figures = Mapping[str, tuple[str, str]]
"""The panel and line of each figure. The series of a line are added up."""
SERVICE_FIGURES: Figures = {
    "queriesPerSecond": ("queries", "all"),
    "failedQueriesPerSecond": ("errors", "failed"),
    "selectP50Seconds": ("durations", "p50"),
    "selectP99Seconds": ("durations", "p99"),
    "cpuCores": ("cpu", "used"),
    "allocatedCpuCores": ("cpu", "allocated"),
    "memoryBytes": ("memory", "used"),
    "allocatedMemoryBytes": ("memory", "allocated"),
    "uptimeSeconds": ("uptime", "up"),
}
INFRASTRUCTURE_FIGURES: Figures = {
    "answeringNodes": ("nodesUp", "answer"),
    "nodes": ("nodesUp", "all"),
    "readyReplicas": ("servingReplicas", "ready"),
    "allocatedCpuCores": ("allAllocatedCpus", "CPUs"),
    "dataBytes": ("allStorage", "data"),
    "backupBytes": ("allStorage", "backups"),
}
NOT_MEASURED = "There are no recent metrics of its replicas. New ones appear within a minute."

router = APIRouter()


@router.get(SERVICE_PATH + "/health")
@describe("Get the health of a service", answers.HealthVerdict, added=True)
def service_health(
    access: Annotated[ServiceAccess, on_service(Permission.VIEW_SERVICE)],
) -> Response:
    """A verdict, the alerts that concern the service, and figures of the last five minutes."""
    service = access.service
    state = state_of(state_inputs(service.spec, service.status))
    scope = dict(zip(SERVICE.scope, names_of(service), strict=True))
    wanted = SERVICE_FIGURES if state in WITH_REPLICAS else {}
    alerts, figures, problem = observe(access, service.infrastructure, [SERVICE], wanted, scope)
    own = [(each, found) for each in alerts if (found := scope_of(each, service.spec))]
    is_measured = figures.pop("uptimeSeconds", None) is not None
    progress = progress_document(service.spec, service_view(service.document), state)
    verdict = service_verdict(
        state,
        Verdict.UNKNOWN if problem else verdict_of([each for each, _ in own]),
        change_failed=bool(progress.failed),
        is_measured=is_measured,
    )
    result = answers.HealthVerdict(
        verdict=verdict,
        problem=problem or (NOT_MEASURED if verdict is Verdict.UNKNOWN else None),
        alerts=[alert_document(*each) for each in own],
        figures=figures,
    )
    return success(access.request, result)


@router.get(INFRASTRUCTURE_PATH + "/health")
@describe("Get the health of an infrastructure", answers.HealthVerdict, added=True)
def infrastructure_health(
    access: Annotated[OrganizationAccess, on_organization(Permission.VIEW)], infrastructure_id: UUID
) -> Response:
    """A verdict, all alerts and the main figures. Needs permission to view all services."""
    found = access.plane.infrastructures.find(access.organization_id, infrastructure_id)
    require_all_services(access)
    alerts, figures, problem = observe(
        access, found, [*BOARDS.values()], INFRASTRUCTURE_FIGURES, {}
    )
    result = answers.HealthVerdict(
        verdict=Verdict.UNKNOWN if problem else verdict_of(alerts),
        problem=problem or None,
        alerts=[alert_document(each, Scope.INFRASTRUCTURE) for each in alerts],
        figures=figures,
    )
    return success(access.request, result)


def observe(
    access: OrganizationAccess,
    infrastructure: Infrastructure,
    boards: Sequence[Board],
    wanted: Figures,
    scope: Mapping[str, str],
) -> tuple[Sequence[ActiveAlert], dict[str, float], str]:
    """Alerts and figures, or why they are not known."""
    if problem := access.plane.clusters.state(infrastructure).problem:
        return (), {}, problem
    subject = ("figures", *wanted, *scope.values())
    try:
        alerts = ask_shared(access, infrastructure, "alerts", active_alerts)
        figures = ask_shared(
            access, infrastructure, subject, partial(read_figures, boards, wanted, scope)
        )
    except OperationError as error:
        return (), {}, f"{error.problem} {error.remedy}".strip()
    return alerts, dict(figures), ""


def read_figures(
    boards: Sequence[Board], wanted: Figures, scope: Mapping[str, str], prometheus: Prometheus
) -> dict[str, float]:
    """Omits figures that are not known."""
    names = {panel for panel, _ in wanted.values()}
    panels = (each for board in boards for each in board.panels if each.name in names)
    readings = {each.name: read(prometheus, each, scope).figures for each in panels}
    values = {
        name: [each.value for each in readings[panel] if each.name == line]
        for name, (panel, line) in wanted.items()
    }
    return {name: sum(each) for name, each in values.items() if each}


def alert_document(alert: ActiveAlert, scope: Scope) -> answers.Alert:
    return answers.Alert(
        name=alert.name,
        severity="critical" if alert.critical else "warning",
        scope=scope,
        summary=alert.summary,
        remedy=alert.remedy,
        since=alert.since,
    )
