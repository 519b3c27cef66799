"""What the warehouse of a service stores."""

from __future__ import annotations

from typing import Any

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.forms import Sent
from clickhouse_byoc.server.console.pages.service import SERVICE_PATH, ServicePage, Shown
from clickhouse_byoc.server.console.public_api import RefusedError

router = APIRouter(prefix=SERVICE_PATH)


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
