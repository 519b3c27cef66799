"""Sets up an infrastructure, one step at a time. The API keeps the choices as a draft."""

from __future__ import annotations

import json
from typing import Any, Literal
from uuid import UUID

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.forms import FormDep, SentLists, tags
from clickhouse_byoc.server.console.page import Opened, Page
from clickhouse_byoc.server.console.public_api import RefusedError
from clickhouse_byoc.server.console.wizard.clouds import WIZARDS
from clickhouse_byoc.server.console.wizard.steps import (
    ORDER,
    STEPS,
    Draft,
    changes_of,
    furthest_step,
    neighbour,
    problems_in,
    region_groups,
    step_to_resume,
)
from clickhouse_byoc.server.identity.permissions import Permission
from clickhouse_byoc.server.identity.system_roles import ADMIN

router = APIRouter(prefix="/organizations/{organization_id}/infrastructure/new")
DRAFTS = "/byocInfrastructureDrafts"
DraftStep = Literal["cloud", "account", "network", "access", "check", "review"]
TYPED = ("account", "network")
"""Steps that show a refused value again."""
USUAL_ZONES = 3
IN_TEMPLATES = ("regionId", "accountId", "tenantId", "externalId", "vpcId", "tool")


@router.get("")
async def start(page: Opened, cloud: str = "") -> Response:
    return await show_start(page, cloud)


async def show_start(page: Page, cloud: str, **more: Any) -> Response:
    if not page.may(Permission.MANAGE):
        return page.render("wizard/not_allowed.html", administrators=await administrators(page))
    return page.render(
        "wizard/cloud.html",
        step="cloud",
        steps=STEPS,
        wizards=WIZARDS,
        cloud=cloud if cloud in WIZARDS else next(iter(WIZARDS)),
        drafts=await started_drafts(page),
        is_first=not (await page.get(""))["byocConfig"],
        **more,
    )


async def administrators(page: Page) -> list[Any]:
    """Returns the people whom the visitor can ask."""
    members = await page.find("/members") or ()
    return [
        each
        for each in members
        if any(role["roleName"] == ADMIN.name for role in each["assignedRoles"])
    ]


async def started_drafts(page: Page) -> list[dict[str, Any]]:
    """Returns the drafts that have more than a cloud, each with the title of its next step."""
    drafts = await page.get(DRAFTS) if page.may(Permission.MANAGE) else ()
    return [each | {"next": STEPS[step_to_resume(each)]} for each in drafts if is_started(each)]


def is_started(draft: Draft) -> bool:
    return bool(draft["choices"].keys() - {"cloudProvider", "externalId"})


@router.post("")
async def begin(page: Opened, form: FormDep) -> Response:
    """Going back in the browser and choosing again leaves no empty draft behind."""
    body = {"cloudProvider": form.get("cloudProvider")}
    try:
        own = (each for each in await page.get(DRAFTS) if each["createdBy"] == page.me["email"])
        if empty := next((each for each in own if not is_started(each)), None):
            draft = await page.api.patch(f"{page.home}{DRAFTS}/{empty['id']}", body)
        else:
            draft = await page.api.post(page.home + DRAFTS, body)
    except RefusedError as refused:
        return await show_start(page, "", error=refused.text, status=refused.status)
    return go_to(page, draft["id"], "account")


@router.post("/template")
async def template(page: Opened, form: FormDep) -> Response:
    """A file for the person who owns the account."""
    templates = WIZARDS[form["cloud"]].templates if form.get("cloud") in WIZARDS else ()
    wanted = next((each for each in templates if each.tool == form.get("tool")), None)
    if wanted is None:
        raise RefusedError(400, "tool: choose one of the templates.")
    body: dict[str, Any] = {name: form.get(name) or None for name in IN_TEMPLATES}
    body["privateSubnetIds"] = form.get("privateSubnetIds", "").split()
    body["tags"] = {each["key"]: each["value"] for each in tags(form.get("tags", ""))}
    found = await page.api.post(f"{page.home}/byocInfrastructure/onboardingTemplate", body)
    commands = found.get("commands")
    text = "\n".join([*commands, ""]) if commands else json.dumps(found, indent=2)
    headers = {"Content-Disposition": f'attachment; filename="{wanted.file}"'}
    return Response(text, media_type="application/octet-stream", headers=headers)


@router.get("/{draft_id}")
async def resume(page: Opened, draft_id: UUID) -> Response:
    draft = await find_draft(page, draft_id)
    return go_to(page, draft_id, step_to_resume(draft) if draft else "build")


async def find_draft(page: Page, draft_id: UUID) -> Draft | None:
    """Returns None if the draft has already been built."""
    try:
        found: Draft = await page.get(f"{DRAFTS}/{draft_id}")
    except RefusedError:
        if await page.find(f"/byocInfrastructure/{draft_id}/progress"):
            return None
        raise
    return found


@router.post("/{draft_id}/discard")
async def discard(page: Opened, draft_id: UUID) -> Response:
    await page.api.delete(f"{page.home}{DRAFTS}/{draft_id}")
    return page.redirect("/infrastructure", "removed")


@router.get("/{draft_id}/{step}")
async def open_step(page: Opened, draft_id: UUID, step: DraftStep) -> Response:
    draft = await find_draft(page, draft_id)
    if draft is None:
        return go_to(page, draft_id, "build")
    if ORDER.index(step) > ORDER.index(furthest_step(draft)):
        return go_to(page, draft_id, furthest_step(draft))
    return await show_step(page, draft, step)


@router.post("/{draft_id}/{step}")
async def finish_step(
    page: Opened, draft_id: UUID, step: DraftStep, form: FormDep, lists: SentLists
) -> Response:
    """`go` is back, leave, or stay while the person types. Without it, the step has to be done."""
    draft, go = await find_draft(page, draft_id), form.get("go", "")
    if draft is None:
        return go_to(page, draft_id, "build")
    path = f"{page.home}{DRAFTS}/{draft_id}"
    wizard = WIZARDS[draft["choices"]["cloudProvider"]]
    changes = changes_of(step, form, lists.get("availabilityZoneSuffixes", ()), wizard)
    try:
        draft = await page.api.patch(path, changes) if changes else draft
        if go == "stay":
            return Response(status_code=204)
        if go == "leave":
            return page.redirect("/infrastructure", "drafted")
        if go == "back":
            return go_to(page, draft_id, neighbour(step, -1))
        if problems := problems_in(draft, step):
            raise RefusedError(400, problems)
        if step in ("access", "check"):
            await page.api.post(f"{path}/check")
            return go_to(page, draft_id, "check")
        if step == "review":
            await page.api.post(f"{path}/build")
    except RefusedError as refused:
        typed = {**draft, "choices": {**draft["choices"], **changes}} if step in TYPED else draft
        return await show_step(page, typed, step, error=refused.text, status=refused.status)
    return go_to(page, draft_id, neighbour(step, 1))


def go_to(page: Page, draft_id: UUID | str, step: str) -> Response:
    return page.redirect(f"/infrastructure/new/{draft_id}/{step}")


async def show_step(page: Page, draft: Draft, step: str, **more: Any) -> Response:
    choices = draft["choices"]
    cloud = choices["cloudProvider"]
    regions = await page.get("/byocInfrastructure/regions", provider=cloud)
    zones = {each["regionId"]: each["availabilityZoneSuffixes"] for each in regions}
    return page.render(
        f"wizard/{step}.html",
        step=step,
        steps=STEPS,
        furthest=furthest_step(draft),
        base=f"{page.home}/infrastructure/new/{draft['id']}",
        draft=draft,
        choices=choices,
        cloud=cloud,
        wizard=WIZARDS[cloud],
        wizards=WIZARDS,
        regions=region_groups(WIZARDS[cloud], list(zones)),
        zones=zones.get(choices.get("regionId"), ()),
        templates=await page.get("/byocInfrastructure/onboardingTemplate", provider=cloud),
        estimate=await price_of(page, choices) if step == "review" else None,
        **more,
    )


async def price_of(page: Page, choices: Draft) -> Any | None:
    """Returns None if the operator has no prices for the cloud."""
    subnets = choices.get("privateSubnetIds", ()) if choices.get("network") == "existing" else ()
    zones = max(len(choices.get("availabilityZoneSuffixes", ())), len(subnets), USUAL_ZONES)
    deployment = {
        "provider": choices["cloudProvider"],
        "region": choices.get("regionId"),
        "zones": zones,
    }
    try:
        return await page.api.post(f"{page.home}/estimate", {"deployment": deployment})
    except RefusedError:
        return None
