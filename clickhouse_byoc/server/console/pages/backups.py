"""The backups of a service: their schedule, drills, and the activation after a restore."""

from __future__ import annotations

from functools import partial
from typing import Any
from uuid import UUID

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.contract.limits import PERIOD_HOURS, RETENTION_HOURS
from clickhouse_byoc.server.console.forms import FormDep, number
from clickhouse_byoc.server.console.pages.service import SERVICE_PATH, ServicePage, ServicePageDep
from clickhouse_byoc.server.console.pages.submitting import lead_back, submit

router = APIRouter(prefix=SERVICE_PATH + "/backups")
PERIODS = [(each, f"Every {each} hours" if each > 1 else "Every hour") for each in PERIOD_HOURS]
STARTS = [("", "Any time"), *((f"{hour:02}:00", f"{hour:02}:00") for hour in range(24))]
RETENTIONS = [(each, f"{each // 24} day{'s' if each > 24 else ''}") for each in RETENTION_HOURS]
lead_back(
    router,
    "/new",
    "/plan",
    "/drill",
    "/cancel-drill",
    "/activate",
    "/cancel-restore",
    "/{backup_id}/delete",
    "/{backup_id}/tables",
    to="/backups",
)


@router.get("")
async def backups(shown: ServicePageDep) -> Response:
    return await show_backups(shown)


@router.get("/status")
async def status(shown: ServicePageDep) -> Response:
    """The part that refreshes itself."""
    return await show_backups(shown, template="backups_status.html")


async def show_backups(
    shown: ServicePage, template: str = "backups.html", **values: Any
) -> Response:
    page = shown.page
    return await shown.render(
        template,
        path=f"{shown.api_path}/backups",
        backups=await page.get(f"{shown.path}/backups"),
        plan=await page.get(f"{shown.path}/backupConfiguration"),
        drill=await page.find(f"{shown.path}/drill"),
        activation=await page.find(f"{shown.path}/activation"),
        restore=await page.find(f"{shown.path}/tableRestore"),
        periods=PERIODS,
        start_hours=STARTS,
        retentions=RETENTIONS,
        **values,
    )


on_backups = partial(submit, then="/backups", or_show=show_backups)


@router.post("/new")
async def back_up(shown: ServicePageDep, form: FormDep) -> Response:
    async def send() -> None:
        body = {"full": form.get("type") == "full", "retentionInHours": number(form, "keep")}
        await shown.page.api.post(f"{shown.api_path}/backups", body)

    return await on_backups(shown, send, notice="backing_up")


@router.post("/plan")
async def plan_backups(shown: ServicePageDep, form: FormDep) -> Response:
    async def send() -> None:
        body = {
            "backupPeriodInHours": number(form, "period"),
            "backupRetentionPeriodInHours": number(form, "retention"),
            "backupStartTime": form.get("start") or None,
        }
        await shown.page.api.patch(f"{shown.api_path}/backupConfiguration", body)

    return await on_backups(shown, send, values=form)


@router.post("/drill")
async def start_drill(shown: ServicePageDep, form: FormDep) -> Response:
    body = {"backupId": form.get("backup") or None}
    send = partial(shown.page.api.post, f"{shown.api_path}/drill", body)
    return await on_backups(shown, send, notice="drilling")


@router.post("/cancel-drill")
async def cancel_drill(shown: ServicePageDep) -> Response:
    send = partial(shown.page.api.delete, f"{shown.api_path}/drill")
    return await on_backups(shown, send, notice="drill_cancelled")


@router.post("/cancel-restore")
async def cancel_restore(shown: ServicePageDep) -> Response:
    send = partial(shown.page.api.delete, f"{shown.api_path}/tableRestore")
    return await on_backups(shown, send, notice="restore_cancelled")


@router.post("/activate")
async def activate(shown: ServicePageDep) -> Response:
    send = partial(shown.page.api.post, f"{shown.api_path}/activation")
    return await on_backups(shown, send, notice="activating")


@router.get("/{backup_id}")
async def backup(shown: ServicePageDep, backup_id: UUID) -> Response:
    return await show_backup(shown, backup_id)


async def show_backup(shown: ServicePage, backup_id: UUID, **values: Any) -> Response:
    found = await shown.page.get(f"{shown.path}/backups/{backup_id}")
    others = await shown.page.get(f"{shown.path}/backups")
    path = f"{shown.api_path}/backups/{backup_id}"
    return await shown.render("backup.html", path=path, backup=found, backups=others, **values)


@router.post("/{backup_id}/tables")
async def restore_tables(shown: ServicePageDep, backup_id: UUID, form: FormDep) -> Response:
    kind = "database" if form.get("kind") == "database" else "table"
    body = {
        kind: form.get("source", ""),
        "newName": form.get("as") or None,
        "backupId": str(backup_id),
        "withoutTtl": "withoutTtl" in form,
        "rowsOnly": "rowsOnly" in form,
    }
    send = partial(shown.page.api.post, f"{shown.api_path}/tableRestore", body)
    again = partial(show_backup, backup_id=backup_id, typed=form)
    return await submit(shown, send, then="/backups", notice="restoring", or_show=again)


@router.post("/{backup_id}/delete")
async def delete(shown: ServicePageDep, backup_id: UUID) -> Response:
    send = partial(shown.page.api.delete, f"{shown.api_path}/backups/{backup_id}")
    return await on_backups(shown, send, notice="deleted")
