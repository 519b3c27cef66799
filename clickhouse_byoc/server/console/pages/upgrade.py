"""Changes the version of a service's warehouse: choose, review, start."""

from __future__ import annotations

from functools import partial
from typing import Any

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.forms import FormDep
from clickhouse_byoc.server.console.pages.service import SERVICE_PATH, ServicePage, ServicePageDep
from clickhouse_byoc.server.console.pages.submitting import submit
from clickhouse_byoc.server.console.public_api import RefusedError

router = APIRouter(prefix=SERVICE_PATH + "/settings")


@router.get("/version")
async def progress(shown: ServicePageDep) -> Response:
    """The part of Settings that refreshes itself."""
    found = await shown.page.get(f"{shown.path}/version")
    return await shown.render("version_status.html", version=found)


@router.get("/upgrade")
async def review(shown: ServicePageDep, version: str = "", follow: bool = False) -> Response:
    """It changes nothing."""
    asked = {"version": version.strip() or None, "follow": follow}
    if not any(asked.values()):
        return await show_upgrade(shown)
    try:
        preview = await shown.page.api.post(f"{shown.api_path}/version/estimate", asked)
    except RefusedError as refused:
        return await show_upgrade(shown, asked=asked, error=refused.text, status=refused.status)
    return await show_upgrade(shown, asked=asked, preview=preview)


async def show_upgrade(shown: ServicePage, **values: Any) -> Response:
    found = await shown.page.get(f"{shown.path}/version")
    return await shown.render("upgrade.html", version=found, **values)


@router.post("/upgrade")
async def upgrade(shown: ServicePageDep, form: FormDep) -> Response:
    asked = {
        "version": form.get("version") or None,
        "follow": "follow" in form,
        "now": "now" in form,
    }
    send = partial(shown.page.api.patch, f"{shown.api_path}/version", asked)
    return await submit(
        shown, send, then="/settings", notice="upgrading", or_show=show_upgrade, asked=asked
    )
