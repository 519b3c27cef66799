"""API keys."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from typing import Any
from uuid import UUID

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.forms import (
    FormDep,
    SentLists,
    access_list,
    at_least_one,
    number,
)
from clickhouse_byoc.server.console.page import Opened, Page
from clickhouse_byoc.server.console.public_api import RefusedError
from clickhouse_byoc.server.console.role_texts import describe_roles

router = APIRouter(prefix="/organizations/{organization_id}/keys")


@router.get("")
async def keys(page: Opened) -> Response:
    return await show(page)


async def show(page: Page, **values: Any) -> Response:
    found = await page.get("/keys")
    roles = describe_roles(await page.find("/roles") or ())
    return page.render(
        "keys.html", keys=found, roles=roles, made=values.pop("made", None), **values
    )


@router.post("")
async def create(page: Opened, sent: SentLists) -> Response:
    """The secret is shown once, so the answer is the page itself."""
    if page.is_resent:
        return page.redirect("/keys", "resent")
    form = {name: values[-1] for name, values in sent.items()}
    try:
        body: dict[str, Any] = {
            "name": form.get("name", ""),
            "assignedRoleIds": at_least_one(sent, "roles", "role"),
        }
        if days := number(form, "days"):
            body["expireAt"] = (datetime.now(UTC) + timedelta(days=days)).isoformat()
        if form.get("addresses"):
            body["ipAccessList"] = access_list(form["addresses"])
        made = await page.api.post(f"{page.home}/keys", body)
    except RefusedError as refused:
        typed = form | {"roles": sent.get("roles", [])}
        return await show(page, typed=typed, error=refused.text, status=refused.status)
    return await show(page, made=made)


@router.post("/{key_id}")
async def change(page: Opened, key_id: UUID, form: FormDep) -> Response:
    path = f"{page.home}/keys/{key_id}"
    try:
        if form.get("state") == "deleted":
            await page.api.delete(path)
        elif form.get("state") == "adopted":
            await page.api.post(f"{path}/adopt")
        else:
            await page.api.patch(path, {"state": form.get("state")})
    except RefusedError as refused:
        return await show(page, error=refused.text, status=refused.status)
    return page.redirect("/keys", "removed" if form.get("state") == "deleted" else "saved")
