"""The database users of a service's warehouse."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from typing import Any
from uuid import UUID

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.forms import FormDep
from clickhouse_byoc.server.console.pages.service import SERVICE_PATH, ServicePage, ServicePageDep
from clickhouse_byoc.server.console.pages.submitting import lead_back, submit
from clickhouse_byoc.server.console.public_api import RefusedError

router = APIRouter(prefix=SERVICE_PATH + "/users")
lead_back(router, "/new", "/{user_id}/password", "/{user_id}/drop", to="/users")


@router.get("")
async def users(shown: ServicePageDep) -> Response:
    return await show_users(shown)


async def show_users(shown: ServicePage, **values: Any) -> Response:
    found, failure = [], ""
    try:
        found = await shown.page.get(f"{shown.path}/databaseUsers")
    except RefusedError as refused:
        failure = refused.text
    path = f"{shown.api_path}/users"
    return await shown.render("users.html", path=path, users=found, failure=failure, **values)


@router.post("/new")
async def create(shown: ServicePageDep, form: FormDep) -> Response:
    databases = [line.strip() for line in form.get("databases", "").splitlines() if line.strip()]
    body = {"name": form.get("name", ""), "access": form.get("access"), "databases": databases}
    return await show_password(shown, "", body, typed=form)


@router.post("/{user_id}/password")
async def rotate_password(shown: ServicePageDep, user_id: UUID) -> Response:
    return await show_password(shown, f"/{user_id}/password", {})


async def show_password(
    shown: ServicePage, path: str, body: Mapping[str, Any], **values: Any
) -> Response:
    """The password is shown only once, so the response is the page itself, not a redirect."""
    if shown.page.is_resent:
        return shown.page.redirect(f"{shown.path}/users", "resent")
    try:
        made = await shown.page.api.post(f"{shown.api_path}/databaseUsers{path}", body)
    except RefusedError as refused:
        return await show_users(shown, error=refused.text, status=refused.status, **values)
    return await show_users(shown, made=made)


@router.post("/{user_id}/drop")
async def drop(shown: ServicePageDep, user_id: UUID) -> Response:
    send = partial(shown.page.api.delete, f"{shown.api_path}/databaseUsers/{user_id}")
    return await submit(shown, send, then="/users", notice="removed", or_show=show_users)
