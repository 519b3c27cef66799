"""The last steps of the wizard, when the draft has become an infrastructure: its build, the first
service and the first query."""

from __future__ import annotations

from typing import Any
from uuid import UUID

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.contract.limits import DEFAULT_REPLICAS
from clickhouse_byoc.server.console.allowlist import chosen_allowlist
from clickhouse_byoc.server.console.forms import Form, FormDep, number
from clickhouse_byoc.server.console.page import Opened, Page
from clickhouse_byoc.server.console.pages.infrastructure import live_values, reload_when_settled
from clickhouse_byoc.server.console.public_api import RefusedError
from clickhouse_byoc.server.console.wizard.steps import STEPS

router = APIRouter(prefix="/organizations/{organization_id}/infrastructure/new/{infrastructure_id}")
MAX_SIZES = 3
"""Only the smallest sizes are offered here. The page Create service has all."""


@router.get("/build")
async def build(page: Opened, infrastructure_id: UUID) -> Response:
    values = await step_values(page, infrastructure_id, "build")
    return reload_when_settled(page, values) or page.render("wizard/build.html", **values)


@router.get("/service")
async def first_service(page: Opened, infrastructure_id: UUID) -> Response:
    return await show(page, infrastructure_id, {"name": "main", "allow": "nobody"})


@router.post("/service")
async def create(page: Opened, infrastructure_id: UUID, form: FormDep) -> Response:
    """The answer holds the password, which is shown only once."""
    if page.is_resent:
        return page.redirect(f"/infrastructure/new/{infrastructure_id}/service", "resent")
    infrastructure = await page.get(f"/byocInfrastructure/{infrastructure_id}")
    try:
        answer = await page.api.post(f"{page.home}/services", request_body(infrastructure, form))
    except RefusedError as refused:
        return await show(page, infrastructure_id, form, error=refused.text, status=refused.status)
    values = await step_values(page, infrastructure_id, "service")
    return page.render(
        "wizard/first_query.html",
        first=answer["service"],
        password=answer.get("password"),
        **values,
    )


def request_body(infrastructure: dict[str, Any], form: Form) -> dict[str, Any]:
    return {
        "name": form.get("name", ""),
        "provider": infrastructure["cloudProvider"],
        "region": infrastructure["regionId"],
        "ipAccessList": chosen_allowlist(form),
        **size_fields(infrastructure["id"], number(form, "memory")),
    }


def size_fields(infrastructure_id: str, memory_gib: int | None) -> dict[str, Any]:
    return {
        "byocId": infrastructure_id,
        "minReplicaMemoryGb": memory_gib,
        "maxReplicaMemoryGb": memory_gib,
        "numReplicas": DEFAULT_REPLICAS,
    }


async def show(page: Page, infrastructure_id: UUID, form: Form, **more: Any) -> Response:
    values = await step_values(page, infrastructure_id, "service")
    if values["infrastructure"]["state"] != "infra-ready":
        return page.redirect(f"/infrastructure/new/{infrastructure_id}/build")
    own = [each for each in await page.get("/services") if each["byocId"] == str(infrastructure_id)]
    if own and not more:
        first = min(own, key=lambda each: each["createdAt"])
        return page.render("wizard/first_query.html", first=first, **values)
    profiles = await page.find("/serviceProfiles", byoc_id=str(infrastructure_id)) or []
    sizes = [
        each | {"estimate": await price_of(page, str(infrastructure_id), each["memoryGi"])}
        for each in profiles[:MAX_SIZES]
    ]
    address = await page.api.own_address()
    return page.render(
        "wizard/service.html", sizes=sizes, values=form, own_address=address, **values, **more
    )


async def price_of(page: Page, infrastructure_id: str, memory_gib: int) -> Any | None:
    """Returns None if the operator has no prices for the cloud."""
    try:
        return await page.api.post(
            f"{page.home}/estimate", size_fields(infrastructure_id, memory_gib)
        )
    except RefusedError:
        return None


async def step_values(page: Page, infrastructure_id: UUID, step: str) -> dict[str, Any]:
    values = await live_values(page, infrastructure_id)
    base = f"{page.home}/infrastructure/new/{infrastructure_id}"
    return values | {
        "step": step,
        "steps": STEPS,
        "base": base,
        "choices": values["infrastructure"],
    }
