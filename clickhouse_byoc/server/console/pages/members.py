"""People of an organization, invitations and roles."""

from __future__ import annotations

from typing import Any
from uuid import UUID

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.forms import SentLists, at_least_one
from clickhouse_byoc.server.console.page import Opened, Page
from clickhouse_byoc.server.console.public_api import RefusedError
from clickhouse_byoc.server.console.rendering import is_past
from clickhouse_byoc.server.console.role_texts import describe_roles, permission_text
from clickhouse_byoc.server.identity.permissions import Permission

router = APIRouter(prefix="/organizations/{organization_id}/members")


@router.get("")
async def members(page: Opened) -> Response:
    return await show(page)


async def show(page: Page, **values: Any) -> Response:
    keys = await page.find("/keys") or ()
    return page.render(
        "members.html",
        members=await page.get("/members"),
        keys=[
            each
            for each in keys
            if each["state"] == "enabled" and not is_past(each.get("expireAt"))
        ],
        invitations=await page.get("/invitations"),
        roles=describe_roles(await page.find("/roles") or ()),
        permissions=[(each, permission_text(each)) for each in Permission if not each.is_tag],
        invited=values.pop("invited", None),
        **values,
    )


@router.post("/invitations")
async def invite(page: Opened, sent: SentLists) -> Response:
    """The link is shown once, so the answer is the page itself."""
    if page.is_resent:
        return page.redirect("/members", "resent")
    email = (sent.get("email") or [""])[-1]
    try:
        body = {"email": email, "assignedRoleIds": at_least_one(sent, "roles", "role")}
        invited = await page.api.post(f"{page.home}/invitations", body)
    except RefusedError as refused:
        error = refused.about({400: "email", 409: "email"})
        return await show(page, invitation=sent, error=error, status=refused.status)
    return await show(page, invited=invited)


@router.post("/invitations/{invitation_id}")
async def withdraw(page: Opened, invitation_id: UUID) -> Response:
    await page.api.delete(f"{page.home}/invitations/{invitation_id}")
    return page.redirect("/members", "removed")


@router.post("/roles")
async def create_role(page: Opened, sent: SentLists) -> Response:
    form = {name: values[-1] for name, values in sent.items()}
    try:
        policy = {
            "allowDeny": "ALLOW",
            "permissions": at_least_one(sent, "permissions", "permission"),
            "resources": [f"organization/{page.organization_id}"],
        }
        body = {"name": form.get("name", ""), "actors": [], "policies": [policy]}
        await page.api.post(f"{page.home}/roles", body)
    except RefusedError as refused:
        error = refused.about({409: "name"})
        return await show(page, new_role=sent, error=error, status=refused.status)
    return page.redirect("/members", "created")


@router.post("/roles/{role_id}")
async def delete_role(page: Opened, role_id: UUID) -> Response:
    try:
        await page.api.delete(f"{page.home}/roles/{role_id}")
    except RefusedError as refused:
        return await show(page, error=refused.text, status=refused.status)
    return page.redirect("/members", "removed")


@router.post("/{person_id}")
async def change(page: Opened, person_id: UUID, sent: SentLists) -> Response:
    path = f"{page.home}/members/{person_id}"
    try:
        if "remove" in sent:
            await page.api.delete(path)
        else:
            await page.api.patch(path, {"assignedRoleIds": at_least_one(sent, "roles", "role")})
    except RefusedError as refused:
        error = refused.text if "remove" in sent else refused.about({409: "roles"})
        return await show(page, edited=str(person_id), error=error, status=refused.status)
    return page.redirect("/members", "removed" if "remove" in sent else "saved")
