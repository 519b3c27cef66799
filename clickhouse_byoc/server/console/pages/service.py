"""The pages of one service, except scaling and SQL."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from typing import Annotated, Any
from uuid import UUID

from fastapi import APIRouter, Depends
from starlette.responses import HTMLResponse, Response

from clickhouse_byoc.contract.limits import PERIOD_HOURS
from clickhouse_byoc.server.console.allowlist import allowlist_change, allowlist_fields
from clickhouse_byoc.server.console.charts import RANGES, by_topic, charts
from clickhouse_byoc.server.console.connecting import examples
from clickhouse_byoc.server.console.forms import Sent, difference, number, tags
from clickhouse_byoc.server.console.page import Opened, Page
from clickhouse_byoc.server.console.public_api import RefusedError
from clickhouse_byoc.server.console.rendering import render_template
from clickhouse_byoc.server.console.terraform import service_resource

router = APIRouter(prefix="/organizations/{organization_id}/services/{service_id}")
PERIODS = [
    ("", "default"),
    *((hours, f"{hours} hours") for hours in PERIOD_HOURS),
]
STARTS = [("", "any time"), *((f"{hour:02}:00", f"{hour:02}:00") for hour in range(24))]
RETENTIONS = [
    ("", "default"),
    *((days * 24, f"{days} day{'s' if days > 1 else ''}") for days in (1, 2, 3, 7, 14, 30, 45)),
]
SPEED = ("durations", "insertDurations", "queries")
"""Panels of the overview."""
WEEKDAYS = ("Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday")


class ServicePage:
    def __init__(self, page: Page, service_id: UUID) -> None:
        self.page = page
        self.service_id = str(service_id)
        self.path = f"/services/{service_id}"
        self.api_path = page.home + self.path

    async def render(self, template: str, *, status: int = 200, **values: Any) -> Response:
        service = await self.page.get(self.path)
        return self.page.render(
            template,
            status=status,
            service=service,
            terraform=service_resource(service),
            api_url=f"/v1{self.api_path}",
            **values,
        )

    async def panels(self, length: timedelta, *names: str) -> list[dict[str, Any]]:
        """Charts of the time until now. Empty if the metrics cannot be read."""
        asked = {"from": (datetime.now(UTC) - length).isoformat(), "panel": names or None}
        metrics = await self.page.find(f"{self.path}/metrics", **asked)
        return charts(metrics) if metrics else []


async def open_service_page(page: Opened, service_id: UUID) -> ServicePage:
    return ServicePage(page, service_id)


Shown = Annotated[ServicePage, Depends(open_service_page)]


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
    return await shown.render("service.html", examples=examples(service["endpoints"]), **found)


@router.get("/header")
async def header(shown: Shown, tab: str = "") -> Response:
    """The part of every tab that refreshes itself."""
    return await shown.render("service_header.html", current_tab=tab)


@router.get("/speed")
async def speed(shown: Shown) -> Response:
    """A part of the overview that is loaded later, so that the page does not wait for it."""
    panels = await shown.panels(timedelta(hours=1), *SPEED)
    return HTMLResponse(render_template("speed.html", panels=panels))


@router.post("/password")
async def reset_password(shown: Shown) -> Response:
    """The new password is shown once, so the answer is the page itself."""
    if shown.page.is_resent:
        return shown.page.redirect(shown.path, "resent")
    answer = await shown.page.api.patch(f"{shown.api_path}/password", {})
    return await show_overview(shown, password=answer["password"])


@router.post("/delete")
async def delete(shown: Shown) -> Response:
    try:
        await shown.page.api.delete(f"{shown.api_path}?force=true")
    except RefusedError as refused:
        return await show_overview(shown, error=refused.text, status=refused.status)
    return shown.page.redirect("/services", "deleted")


@router.get("/health")
async def health(shown: Shown, hours: int = 6) -> Response:
    """From stored metrics, so that a sleeping service stays asleep."""
    chosen = hours if hours in RANGES else 6
    panels = by_topic(await shown.panels(timedelta(hours=chosen)))
    return await shown.render("health.html", panels=panels, ranges=RANGES, chosen=chosen)


@router.get("/storage")
async def storage(shown: Shown) -> Response:
    return await show_storage(shown)


async def show_storage(shown: ServicePage, **values: Any) -> Response:
    found = await shown.page.get(f"{shown.path}/storage")
    return await shown.render("storage.html", storage=found, **values)


@router.post("/storage")
async def change_storage(shown: Shown, form: Sent) -> Response:
    """Only what was edited, so that an old page does not allow deletions again."""
    names = ("seeding", "garbage")
    edited = (name for name in names if form.get(name) != form.get(f"shown_{name}"))
    try:
        await shown.page.api.patch(
            f"{shown.api_path}/storage", {name: form.get(name) for name in edited}
        )
    except RefusedError as refused:
        return await show_storage(shown, error=refused.text, status=refused.status)
    return shown.page.redirect(f"{shown.path}/storage", "saved")


@router.get("/backups")
async def backups(shown: Shown) -> Response:
    return await show_backups(shown)


async def show_backups(shown: ServicePage, **values: Any) -> Response:
    found = await shown.page.find(f"{shown.path}/backups")
    plan = await shown.page.find(f"{shown.path}/backupConfiguration")
    return await shown.render(
        "backups.html",
        path=f"{shown.api_path}/backups",
        backups=found or [],
        plan=plan,
        periods=PERIODS,
        start_hours=STARTS,
        retentions=RETENTIONS,
        **values,
    )


@router.post("/backups/plan")
async def plan_backups(shown: Shown, form: Sent) -> Response:
    body = {
        "backupPeriodInHours": number(form, "period"),
        "backupRetentionPeriodInHours": number(form, "retention"),
        "backupStartTime": form.get("start") or None,
    }
    try:
        await shown.page.api.patch(f"{shown.api_path}/backupConfiguration", body)
    except RefusedError as refused:
        return await show_backups(shown, error=refused.text, status=refused.status)
    return shown.page.redirect(f"{shown.path}/backups", "saved")


@router.get("/network")
async def network(shown: Shown) -> Response:
    return await show_network(shown)


async def show_network(shown: ServicePage, **values: Any) -> Response:
    private = await shown.page.find(f"{shown.path}/privateEndpointConfig")
    service = await shown.page.get(shown.path)
    found = {"values": allowlist_fields(service["ipAccessList"])} | values
    found["path"] = f"{shown.api_path}/network"
    own = await shown.page.api.own_address()
    return await shown.render("network.html", private=private, own_address=own, **found)


@router.post("/network")
async def change_network(shown: Shown, form: Sent) -> Response:
    service = await shown.page.get(shown.path)
    try:
        if change := allowlist_change(service["ipAccessList"], form):
            await shown.page.api.patch(shown.api_path, {"ipAccessList": change})
    except RefusedError as refused:
        return await show_network(shown, error=refused.text, status=refused.status, values=form)
    return shown.page.redirect(f"{shown.path}/network", "saved")


@router.post("/network/mysql")
async def switch_mysql(shown: Shown, form: Sent) -> Response:
    endpoint = {"protocol": "mysql", "enabled": form.get("mysql") == "on"}
    try:
        await shown.page.api.patch(shown.api_path, {"endpoints": [endpoint]})
    except RefusedError as refused:
        return await show_network(shown, error=refused.text, status=refused.status)
    return shown.page.redirect(f"{shown.path}/network", "saved")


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
