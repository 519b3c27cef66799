"""Regions of customers' accounts: progress, switches and deletion."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from typing import Any
from uuid import UUID

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.charts import RANGES, by_topic, charts
from clickhouse_byoc.server.console.forms import Sent, tags
from clickhouse_byoc.server.console.page import Opened, Page
from clickhouse_byoc.server.console.public_api import RefusedError

router = APIRouter(prefix="/organizations/{organization_id}/infrastructure")
BOARDS = {
    "deployment": "Platform",
    "nodes": "Nodes",
    "warehouses": "Warehouses",
    "keeper": "Keeper",
}
SWITCHES = {
    "enablePublicLoadBalancer": "Public load balancer",
    "enablePrivateLoadBalancer": "Private load balancer",
    "enablePrivateLink": "PrivateLink",
}


@router.get("")
async def infrastructures(page: Opened) -> Response:
    organization = await page.get("")
    services = await page.get("/services")
    counts: dict[str, int] = {}
    for each in services:
        counts[each.get("byocId", "")] = counts.get(each.get("byocId", ""), 0) + 1
    found = organization.get("byocConfig") or []
    return page.render("infrastructures.html", infrastructures=found, counts=counts)


@router.get("/{infrastructure_id}")
async def infrastructure(page: Opened, infrastructure_id: UUID) -> Response:
    return await show(page, infrastructure_id)


@router.get("/{infrastructure_id}/health")
async def health(
    page: Opened, infrastructure_id: UUID, board: str = "deployment", hours: int = 6
) -> Response:
    path = f"/byocInfrastructure/{infrastructure_id}"
    chosen = hours if hours in RANGES else 6
    start = (datetime.now(UTC) - timedelta(hours=chosen)).isoformat()
    metrics = await page.find(f"{path}/metrics", **{"board": board, "from": start})
    return page.render(
        "infrastructure_health.html",
        infrastructure=await page.get(path),
        panels=by_topic(charts(metrics)) if metrics else [],
        boards=BOARDS,
        board=board,
        ranges=RANGES,
        chosen=chosen,
    )


async def show(page: Page, infrastructure_id: UUID, **values: Any) -> Response:
    path = f"/byocInfrastructure/{infrastructure_id}"
    return page.render(
        "infrastructure.html",
        path=f"{page.home}/infrastructure/{infrastructure_id}",
        infrastructure=await page.get(path),
        progress=await page.find(f"{path}/progress"),
        labels=(await page.find(f"{path}/tags") or {}).get("tags", {}),
        switches=SWITCHES,
        **values,
    )


@router.post("/{infrastructure_id}")
async def change(page: Opened, infrastructure_id: UUID, form: Sent) -> Response:
    body: dict[str, Any] = {name: name in form for name in SWITCHES}
    body["displayName"] = form.get("name", "")
    body["tags"] = {each["key"]: each["value"] for each in tags(form.get("tags", ""))}
    try:
        await page.api.patch(f"{page.home}/byocInfrastructure/{infrastructure_id}", body)
    except RefusedError as refused:
        return await show(page, infrastructure_id, error=refused.text, status=refused.status)
    return page.redirect(f"/infrastructure/{infrastructure_id}", "saved")


@router.post("/{infrastructure_id}/delete")
async def delete(page: Opened, infrastructure_id: UUID, form: Sent) -> Response:
    data = "delete" if form.get("data") == "delete" else "keep"
    try:
        await page.api.delete(f"{page.home}/byocInfrastructure/{infrastructure_id}?data={data}")
    except RefusedError as refused:
        return await show(page, infrastructure_id, error=refused.text, status=refused.status)
    return page.redirect(f"/infrastructure/{infrastructure_id}", "deleted")
