"""The overview of a service, and the header of all its pages."""

from __future__ import annotations

from datetime import timedelta
from typing import Any

from fastapi import APIRouter
from starlette.responses import HTMLResponse, Response

from clickhouse_byoc.server.console.pages.service import SERVICE_PATH, ServicePage, Shown
from clickhouse_byoc.server.console.rendering import render_template

router = APIRouter(prefix=SERVICE_PATH)
SPEED = ("durations", "insertDurations", "queries")
"""Panels of the overview."""


@router.get("")
async def overview(shown: Shown) -> Response:
    return await show_overview(shown)


async def show_overview(shown: ServicePage, **values: Any) -> Response:
    service = await shown.page.get(shown.path)
    siblings = [
        each
        for each in await shown.page.get("/services")
        if each["dataWarehouseId"] == service["dataWarehouseId"] and each["id"] != service["id"]
    ]
    found = {"password": None, "siblings": siblings, "path": shown.api_path} | values
    return await shown.render("service.html", **found)


@router.get("/header")
async def header(shown: Shown, tab: str = "") -> Response:
    """The part of every tab that refreshes itself."""
    return await shown.render("service_header.html", current_tab=tab)


@router.get("/speed")
async def speed(shown: Shown) -> Response:
    """A part of the overview that is loaded later, so that the page does not wait for it."""
    panels = await shown.panels(timedelta(hours=1), *SPEED)
    return HTMLResponse(render_template("speed.html", panels=panels))
