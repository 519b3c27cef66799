"""The backups of a service, and their schedule."""

from __future__ import annotations

from typing import Any

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.contract.limits import PERIOD_HOURS
from clickhouse_byoc.server.console.forms import Sent, number
from clickhouse_byoc.server.console.pages.service import SERVICE_PATH, ServicePage, Shown
from clickhouse_byoc.server.console.public_api import RefusedError

router = APIRouter(prefix=SERVICE_PATH)
PERIODS = [
    ("", "default"),
    *((hours, f"{hours} hours") for hours in PERIOD_HOURS),
]
STARTS = [("", "any time"), *((f"{hour:02}:00", f"{hour:02}:00") for hour in range(24))]
RETENTIONS = [
    ("", "default"),
    *((days * 24, f"{days} day{'s' if days > 1 else ''}") for days in (1, 2, 3, 7, 14, 30, 45)),
]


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
