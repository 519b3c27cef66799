"""Size, sleep and schedule of a service."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from datetime import timedelta
from typing import Any

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.forms import Form, Sent, SentLists, number
from clickhouse_byoc.server.console.pages.service import WEEKDAYS, ServicePage, Shown
from clickhouse_byoc.server.console.public_api import RefusedError

router = APIRouter(prefix="/organizations/{organization_id}/services/{service_id}")
Entry = Mapping[str, Any]
SIZES = ("cpu", "memory", "replicas")
"""Panels that show what was used beside what was allocated."""


@router.get("/scaling")
async def scaling(shown: Shown) -> Response:
    return await show_scaling(shown, {})


async def show_scaling(shown: ServicePage, typed: Form, **more: Any) -> Response:
    service = await shown.page.get(shown.path)
    profiles = await shown.page.find("/serviceProfiles", byoc_id=service.get("byocId"))
    panels = await shown.panels(timedelta(days=1), *SIZES)
    saved = {
        "least": service["minReplicaMemoryGb"],
        "most": service["maxReplicaMemoryGb"],
        "min_replicas": service.get("minReplicas") or service["numReplicas"],
        "max_replicas": service.get("maxReplicas") or service["numReplicas"],
        "sleeps": "yes" if service["idleScaling"] else "no",
        "idle": service["idleTimeoutMinutes"],
    }
    values = saved | changed_fields(typed)
    return await shown.render(
        "scaling.html", profiles=profiles or [], panels=panels, saved=saved, values=values, **more
    )


@router.post("/scaling")
async def change_scaling(shown: Shown, form: Sent) -> Response:
    try:
        await shown.page.api.patch(f"{shown.api_path}/replicaScaling", scaling_body(form))
    except RefusedError as refused:
        return await show_scaling(shown, form, error=refused.text, status=refused.status)
    return shown.page.redirect(f"{shown.path}/scaling", "saved")


@router.post("/scaling/estimate")
async def estimate_scaling(shown: Shown, form: Sent) -> Response:
    """Part of the form: how long the change would take. Saving reports what is wrong with it."""
    duration = None
    with suppress(RefusedError):
        if body := scaling_body(form):
            found = await shown.page.api.post(f"{shown.api_path}/replicaScaling/estimate", body)
            duration = found.get("duration")
    return shown.page.render("duration.html", duration=duration)


def changed_fields(form: Form) -> Form:
    """Those that differ from what the page showed. Others may have been changed since."""
    return {
        name: value for name, value in form.items() if form.get(f"saved_{name}", value) != value
    }


def scaling_body(form: Form) -> dict[str, Any]:
    changed, body = changed_fields(form), dict[str, Any]()
    if changed.keys() & {"least", "most"}:
        body["minReplicaMemoryGb"] = number(form, "least")
        body["maxReplicaMemoryGb"] = number(form, "most")
    fewest, most = number(form, "min_replicas"), number(form, "max_replicas")
    if changed.keys() & {"min_replicas", "max_replicas"}:
        body |= {"minReplicas": fewest, "maxReplicas": most}
    if "minReplicas" in body or body.get("minReplicaMemoryGb") != body.get("maxReplicaMemoryGb"):
        body["autoscalingMode"] = "vertical" if fewest == most else "horizontal"
    if "sleeps" in changed:
        body["idleScaling"] = form["sleeps"] == "yes"
    if "idle" in changed:
        body["idleTimeoutMinutes"] = number(form, "idle")
    return body


@router.get("/schedule")
async def schedule(shown: Shown) -> Response:
    return await show_schedule(shown)


async def show_schedule(shown: ServicePage, **values: Any) -> Response:
    found = await shown.page.find(f"{shown.path}/scalingSchedule")
    entries = (found or {}).get("entries", [])
    return await shown.render(
        "schedule.html", entries=entries, cells=week(entries), weekdays=WEEKDAYS, **values
    )


@router.post("/schedule")
async def change_schedule(shown: Shown, sent: SentLists) -> Response:
    """The API replaces the whole schedule, so this sends the other entries along."""
    form = {name: values[-1] for name, values in sent.items()}
    found = await shown.page.find(f"{shown.path}/scalingSchedule")
    kept = [
        {name: value for name, value in each.items() if name not in ("id", "isActiveNow")}
        for each in (found or {}).get("entries", [])
        if each["id"] != form.get("remove")
    ]
    try:
        if "remove" not in form:
            kept.append(entry(form, sent.get("weekdays", [])))
        await shown.page.api.post(f"{shown.api_path}/scalingSchedule", {"entries": kept})
    except RefusedError as refused:
        return await show_schedule(shown, error=refused.text, status=refused.status)
    return shown.page.redirect(f"{shown.path}/schedule", "saved")


def entry(form: Form, weekdays: Sequence[str]) -> dict[str, Any]:
    memory = number(form, "memory")
    body = {
        "name": form.get("name", ""),
        "weekdays": [int(each) for each in weekdays],
        "startHourUtc": number(form, "start"),
        "endHourUtc": number(form, "end"),
        "numReplicas": number(form, "replicas"),
        "minReplicaMemoryGb": memory,
        "maxReplicaMemoryGb": memory,
    }
    return {name: value for name, value in body.items() if value is not None}


def week(entries: Sequence[Entry]) -> list[list[list[str]]]:
    """By hour and weekday in UTC: the names of the entries that apply."""
    cells: list[list[list[str]]] = [[[] for _ in range(7)] for _ in range(24)]
    for each in entries:
        start, end = each["startHourUtc"], each["endHourUtc"]
        hours = range(start, end if end > start else end + 24)
        for weekday in each["weekdays"]:
            for hour in hours:
                cells[hour % 24][(weekday + hour // 24) % 7].append(each["name"])
    return cells
