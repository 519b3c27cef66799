"""What the warehouse of a service stores, its seeding and its garbage."""

from __future__ import annotations

from functools import partial
from typing import Any

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.forms import FormDep
from clickhouse_byoc.server.console.pages.service import SERVICE_PATH, ServicePage, ServicePageDep
from clickhouse_byoc.server.console.pages.submitting import lead_back, submit

router = APIRouter(prefix=SERVICE_PATH + "/storage")
lead_back(router, "/refresh", to="/storage")


@router.get("")
async def storage(shown: ServicePageDep) -> Response:
    return await show_storage(shown)


async def show_storage(shown: ServicePage, **values: Any) -> Response:
    found = await shown.page.get(f"{shown.path}/storage")
    path = f"{shown.api_path}/storage"
    return await shown.render("storage.html", path=path, storage=found, **values)


@router.post("")
async def change_storage(shown: ServicePageDep, form: FormDep) -> Response:
    """Only what was edited, so that an old page does not allow deletions again."""
    names = ("seeding", "garbage")
    edited = {name: form.get(name) for name in names if form.get(name) != form.get(f"shown_{name}")}
    send = partial(shown.page.api.patch, f"{shown.api_path}/storage", edited)
    return await submit(shown, send, then="/storage", or_show=show_storage)


@router.post("/refresh")
async def measure(shown: ServicePageDep) -> Response:
    send = partial(shown.page.api.post, f"{shown.api_path}/storage/refresh")
    return await submit(shown, send, then="/storage", notice="measuring", or_show=show_storage)
