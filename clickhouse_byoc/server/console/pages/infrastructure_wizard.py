"""Sets up a region of a customer's account, step by step."""

from __future__ import annotations

import json
from typing import Any

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.forms import Form, Sent, tags
from clickhouse_byoc.server.console.page import Opened, Page
from clickhouse_byoc.server.console.public_api import RefusedError
from clickhouse_byoc.server.console.wizard.clouds import WIZARDS

router = APIRouter(prefix="/organizations/{organization_id}/infrastructure/new")


@router.get("")
async def start(page: Opened, cloud: str = "") -> Response:
    return await show_form(page, {"cloud": cloud_or_default(cloud)})


def cloud_or_default(cloud: str) -> str:
    return cloud if cloud in WIZARDS else next(iter(WIZARDS))


async def show_form(page: Page, sent: Form, **more: Any) -> Response:
    cloud = cloud_or_default(sent.get("cloud", ""))
    wizard = WIZARDS[cloud]
    templates = await page.get("/byocInfrastructure/onboardingTemplate", provider=cloud)
    shown = {"checks": None, "error": None, "templates": templates} | more
    values = {**wizard.usual, **sent}
    return page.render(
        "set_up.html", cloud=cloud, wizard=wizard, wizards=WIZARDS, values=values, **shown
    )


@router.post("")
async def set_up(page: Opened, form: Sent) -> Response:
    """The first button checks the account, the second one builds."""
    body = request_body(form)
    try:
        if form.get("step") != "build":
            checked = {name: value for name, value in body.items() if name != "displayName"}
            checks = await page.api.post(f"{page.home}/byocInfrastructure/validate", checked)
            return await show_form(page, form, checks=checks)
        made = await page.api.post(f"{page.home}/byocInfrastructure", body)
    except RefusedError as refused:
        return await show_form(page, form, error=refused.text, status=refused.status)
    return page.redirect(f"/infrastructure/{made['id']}")


def request_body(form: Form) -> dict[str, Any]:
    """Only what belongs to the chosen kind of network."""
    wizard = WIZARDS[cloud_or_default(form.get("cloud", ""))]
    body: dict[str, Any] = {
        "regionId": form.get("regionId", ""),
        "displayName": form.get("name", ""),
        "availabilityZoneSuffixes": words(form.get("zones", "")),
        "tags": {each["key"]: each["value"] for each in tags(form.get("tags", ""))},
    }
    is_own = form.get("network") == "own"
    for question in wizard.questions:
        if is_own or question not in wizard.own_network:
            text = form.get(question.field, "")
            body[question.field] = words(text) if question.is_list else text
    if not is_own:
        body["vpcCidrRange"] = form.get("vpcCidrRange", "")
    return {name: value for name, value in body.items() if value not in ("", [], {})}


def words(text: str) -> list[str]:
    return text.replace(",", " ").split()


@router.post("/template")
async def template(page: Opened, form: Sent) -> Response:
    """A file for the person who owns the account."""
    wizard = WIZARDS[cloud_or_default(form.get("cloud", ""))]
    wanted = next((each for each in wizard.templates if each.tool == form.get("tool")), None)
    body = {"regionId": form.get("regionId", ""), "accountId": form.get("accountId", "")}
    body |= {each.field: form[each.field] for each in wizard.secrets if form.get(each.field)}
    try:
        if wanted is None:
            raise RefusedError(400, "tool: choose one of the templates.")
        path = f"{page.home}/byocInfrastructure/onboardingTemplate"
        found = await page.api.post(path, body | {"tool": wanted.tool})
    except RefusedError as refused:
        return await show_form(page, form, error=refused.text, status=refused.status)
    commands = found.get("commands")
    text = "\n".join(["set -e", *commands, ""]) if commands else json.dumps(found, indent=2)
    headers = {"Content-Disposition": f'attachment; filename="{wanted.file}"'}
    return Response(text, media_type="application/octet-stream", headers=headers)
