"""The overview of a service, and the header of all its pages."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.operations.services.change_steps import LEAVING
from clickhouse_byoc.server.console.pages.service import (
    SERVICE_PATH,
    ServicePage,
    ServicePageDep,
    age_of,
)
from clickhouse_byoc.server.console.timeline import timeline

router = APIRouter(prefix=SERVICE_PATH)
Document = Mapping[str, Any]
SPEED = ("queries", "durations")
"""Panels of the overview."""
MAX_ACTIVITIES = 10
LANES = {"Serving": "serving", "Stopped": "resting", "Stopping": "resting"} | dict.fromkeys(
    LEAVING, "leaving"
)
"""Lanes by the phase of a replica. Replicas in any other phase are joining."""


@router.get("")
async def overview(shown: ServicePageDep) -> Response:
    return await show_overview(shown)


@router.get("/live")
async def live(shown: ServicePageDep) -> Response:
    return await show_overview(shown, "overview/live.html")


async def show_overview(
    shown: ServicePage, template: str = "service.html", **values: Any
) -> Response:
    found = await shown.page.get(f"{shown.path}/status")
    return await shown.render(
        template,
        path=shown.api_path,
        live=found,
        autoscaling=await shown.page.get(f"{shown.path}/autoscaling"),
        lanes=lanes(found["replicas"]),
        **clocks(found) | values,
    )


def lanes(replicas: Sequence[Document]) -> dict[str, list[Document]]:
    found: dict[str, list[Document]] = {}
    for each in sorted(replicas, key=lambda each: (each.get("memoryGb", 0), each["id"])):
        found.setdefault(LANES.get(each["phase"], "joining"), []).append(each)
    return found


def clocks(status: Document) -> dict[str, Any]:
    """Returns times in seconds. A copy's end is known only while all copies make progress."""
    copies = (each.get("copyProgress") for each in status["replicas"])
    left = [each.get("remainingSeconds") for each in copies if each]
    return {
        "elapsed_s": max(age_of(status["since"]).total_seconds(), 0) if "since" in status else None,
        "remaining_s": max(left) if left and None not in left else None,
    }


@router.get("/header")
async def header(shown: ServicePageDep, tab: str = "") -> Response:
    """The part of every tab that refreshes itself."""
    return await shown.render("service_header.html", current_tab=tab, is_refresh=True)


@router.get("/timeline")
async def recent_events(shown: ServicePageDep) -> Response:
    """Who asked for what is only shown to those who may read the activities."""
    page = shown.page
    events = await page.find(f"{shown.path}/events")
    activities = await page.find("/activities", service_id=shown.service_id, limit=MAX_ACTIVITIES)
    entries = timeline(events or (), activities or ())
    return page.render("overview/timeline.html", entries=entries, reachable=events is not None)


@router.get("/speed")
async def speed(shown: ServicePageDep) -> Response:
    """A part of the overview that is loaded later, so that the page does not wait for it."""
    return shown.page.render("speed.html", panels=await shown.panels(1, *SPEED))
