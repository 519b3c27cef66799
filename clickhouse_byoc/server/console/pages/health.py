"""The health of a service or an infrastructure, from stored metrics so that no service wakes."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import UTC, datetime, timedelta
from typing import Any
from uuid import UUID

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.charts import (
    RANGES,
    by_topic,
    charts,
    choose_range,
    from_first_value,
    offered_ranges,
)
from clickhouse_byoc.server.console.health_figures import infrastructure_figures, service_figures
from clickhouse_byoc.server.console.page import Opened, Page
from clickhouse_byoc.server.console.pages.service import SERVICE_PATH, ServicePageDep, age_of

SERVICE = SERVICE_PATH + "/health"
INFRASTRUCTURE = "/organizations/{organization_id}/infrastructure/{infrastructure_id}/health"
BOARDS = {
    "deployment": "Platform",
    "nodes": "Nodes",
    "warehouses": "Warehouses",
    "keeper": "Keeper",
}
RESTING_PHASES = ("Idle", "Stopped")

router = APIRouter()


@router.get(SERVICE)
async def health(shown: ServicePageDep, hours: float | None = None) -> Response:
    age = age_of((await shown.page.get(shown.path))["createdAt"])
    status = await shown.page.get(f"{shown.path}/status")
    rests = status["phase"] in RESTING_PHASES and "since" in status
    chosen = choose_range(hours, age, age_of(status["since"]) if rests else timedelta())
    return await shown.render("health.html", ranges=offered_ranges(age), chosen=chosen)


@router.get(SERVICE + "/verdict")
async def verdict(shown: ServicePageDep) -> Response:
    found = await shown.page.get(f"{shown.path}/health")
    figures = service_figures(found["figures"])
    return await shown.render("health_verdict.html", health=found, figures=figures)


@router.get(SERVICE + "/charts")
async def service_charts(shown: ServicePageDep, hours: float | None = None) -> Response:
    return show_charts(shown.page, await shown.panels(choose_range(hours)))


@router.get(INFRASTRUCTURE)
async def infrastructure_health(
    page: Opened, infrastructure_id: UUID, board: str = "deployment", hours: float | None = None
) -> Response:
    found = await page.get(f"/byocInfrastructure/{infrastructure_id}")
    return page.render(
        "infrastructure_health.html",
        infrastructure=found,
        boards=BOARDS,
        board=board if board in BOARDS else "deployment",
        ranges=RANGES,
        chosen=choose_range(hours),
    )


@router.get(INFRASTRUCTURE + "/verdict")
async def infrastructure_verdict(page: Opened, infrastructure_id: UUID) -> Response:
    found = await page.find(f"/byocInfrastructure/{infrastructure_id}/health")
    figures = infrastructure_figures(found["figures"]) if found else ()
    return page.render("health_verdict.html", health=found, figures=figures)


@router.get(INFRASTRUCTURE + "/charts")
async def infrastructure_charts(
    page: Opened, infrastructure_id: UUID, board: str = "deployment", hours: float | None = None
) -> Response:
    path = f"/byocInfrastructure/{infrastructure_id}"
    start = datetime.now(UTC) - timedelta(hours=choose_range(hours))
    metrics = await page.find(f"{path}/metrics", **{"board": board, "from": start.isoformat()})
    return show_charts(page, charts(from_first_value(metrics)) if metrics else None)


def show_charts(page: Page, panels: Sequence[Mapping[str, Any]] | None) -> Response:
    return page.render(
        "health_charts.html",
        topics=None if panels is None else by_topic(panels),
        has_data=any(each["series"] for each in panels or ()),
    )
