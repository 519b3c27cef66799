"""The visitor's own account."""

from __future__ import annotations

from typing import Any

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.forms import FormDep
from clickhouse_byoc.server.console.page import Opened, Page
from clickhouse_byoc.server.console.pages.sign_in import redirect
from clickhouse_byoc.server.console.public_api import RefusedError
from clickhouse_byoc.server.console.role_texts import role_summary
from clickhouse_byoc.server.identity.passwords import SHORTEST_PASSWORD

router = APIRouter(prefix="/organizations/{organization_id}/account")
REFUSED_FIELDS = {400: "new", 403: "old"}
"""The form field to blame, by the status of the API's refusal."""


@router.get("")
async def account(page: Opened) -> Response:
    return await show(page)


async def show(page: Page, **values: Any) -> Response:
    member = await page.find(f"/members/{page.me['userId']}") or {}
    own = {each["roleId"] for each in member.get("assignedRoles", ())}
    roles = [each for each in await page.find("/roles") or () if each["id"] in own]
    return page.render(
        "account.html",
        roles=[(each["name"], role_summary(each)) for each in roles],
        shortest=SHORTEST_PASSWORD,
        **values,
    )


@router.post("/password")
async def change_password(page: Opened, form: FormDep) -> Response:
    """The API ends all sessions of the person, and begins a new one for this browser."""
    old, new, repeated = (form.get(name, "") for name in ("old", "new", "repeated"))
    if new != repeated:
        return await show(page, error="repeated: The two new passwords differ.", status=400)
    try:
        cookies = await page.api.change_password(old, new)
    except RefusedError as refused:
        return await show(page, error=refused.about(REFUSED_FIELDS), status=refused.status)
    return redirect(f"{page.home}/account?notice=own-password", cookies)
