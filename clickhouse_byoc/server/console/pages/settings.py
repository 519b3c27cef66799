"""The name, upgrade window and ClickHouse settings of a service."""

from __future__ import annotations

from typing import Any

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.forms import Sent, difference, number, tags
from clickhouse_byoc.server.console.pages.service import SERVICE_PATH, WEEKDAYS, ServicePage, Shown
from clickhouse_byoc.server.console.public_api import RefusedError

router = APIRouter(prefix=SERVICE_PATH)


@router.get("/settings")
async def settings(shown: Shown) -> Response:
    return await show_settings(shown)


async def show_settings(shown: ServicePage, **values: Any) -> Response:
    chosen = await shown.page.find(f"{shown.path}/clickhouseSettings")
    schema = await shown.page.find(f"{shown.path}/clickhouseSettings/schema")
    window = await shown.page.find(f"{shown.path}/upgradeWindow")
    return await shown.render(
        "settings.html",
        chosen=(chosen or {}).get("settings", []),
        schema=(schema or {}).get("settings", []),
        window=window,
        weekdays=WEEKDAYS,
        **values,
    )


@router.post("/settings")
async def change_settings(shown: Shown, form: Sent) -> Response:
    api, path = shown.page.api, shown.api_path
    try:
        match form.get("what"):
            case "name":
                service = await shown.page.get(shown.path)
                labels = difference(service.get("tags") or [], tags(form.get("tags", "")))
                await api.patch(path, {"name": form.get("name"), "tags": labels})
            case "window" if form.get("weekday"):
                body = {"weekday": number(form, "weekday"), "startHourUtc": number(form, "hour")}
                await api.put(f"{path}/upgradeWindow", body)
            case "window":
                await api.delete(f"{path}/upgradeWindow")
            case "setting":
                change = {"settings": {form.get("setting", ""): form.get("value", "")}}
                await api.patch(f"{path}/clickhouseSettings", change)
            case "reset":
                await api.delete(f"{path}/clickhouseSettings/{form.get('setting', '')}")
    except RefusedError as refused:
        return await show_settings(shown, error=refused.text, status=refused.status)
    return shown.page.redirect(f"{shown.path}/settings", "saved")
