"""The weekly schedule of a service's size."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.forms import Form, SentLists, number
from clickhouse_byoc.server.console.pages.service import (
    SERVICE_PATH,
    WEEKDAYS,
    ServicePage,
    ServicePageDep,
)
from clickhouse_byoc.server.console.public_api import RefusedError

router = APIRouter(prefix=SERVICE_PATH)
Entry = Mapping[str, Any]


@router.get("/schedule")
async def schedule(shown: ServicePageDep) -> Response:
    return await show_schedule(shown)


async def show_schedule(shown: ServicePage, **values: Any) -> Response:
    found = await shown.page.find(f"{shown.path}/scalingSchedule")
    entries = (found or {}).get("entries", [])
    return await shown.render(
        "schedule.html", entries=entries, cells=week(entries), weekdays=WEEKDAYS, **values
    )


@router.post("/schedule")
async def change_schedule(shown: ServicePageDep, sent: SentLists) -> Response:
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
        return await show_schedule(
            shown, error=refused.text, status=refused.status, typed=form, days=sent.get("weekdays")
        )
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
    """Returns the names of the entries that apply, by hour and weekday in UTC."""
    cells: list[list[list[str]]] = [[[] for _ in range(7)] for _ in range(24)]
    for each in entries:
        start, end = each["startHourUtc"], each["endHourUtc"]
        hours = range(start, end if end > start else end + 24)
        for weekday in each["weekdays"]:
            for hour in hours:
                cells[hour % 24][(weekday + hour // 24) % 7].append(each["name"])
    return cells
