"""Creates a service: in a new warehouse, in an existing one, or from a backup."""

from __future__ import annotations

from typing import Annotated, Any
from urllib.parse import quote
from uuid import UUID

from fastapi import APIRouter, Query
from starlette.responses import Response

from clickhouse_byoc.contract.limits import API_IDLING, DEFAULT_IDLE_MINUTES, DEFAULT_REPLICAS
from clickhouse_byoc.server.console.allowlist import chosen_allowlist
from clickhouse_byoc.server.console.forms import Form, FormDep, number
from clickhouse_byoc.server.console.page import Opened, Page
from clickhouse_byoc.server.console.public_api import RefusedError

router = APIRouter(prefix="/organizations/{organization_id}/services")
DEFAULTS = {
    "replicas": str(DEFAULT_REPLICAS),
    "idle": str(DEFAULT_IDLE_MINUTES),
    "sleeps": "yes" if API_IDLING else "",
    "access": "readWrite",
}


@router.get("/new")
async def choose(
    page: Opened,
    warehouse: str = "",
    backup: str = "",
    infrastructure: str = "",
    source_id: Annotated[UUID | None, Query(alias="from")] = None,
) -> Response:
    """Restored data is never open to more addresses than its source unless someone chooses so."""
    if backup and source_id:
        return page.redirect(f"/services/{source_id}/backups/{quote(backup, safe='')}/restore")
    given = {"warehouse": warehouse, "backup": backup, "infrastructure": infrastructure}
    if not backup:
        given["allow"] = "anywhere"
    return await show_form(page, DEFAULTS | given)


async def show_form(page: Page, values: Form, **more: Any) -> Response:
    organization = await page.get("")
    infrastructures = [
        each for each in organization.get("byocConfig") or () if each["state"] == "infra-ready"
    ]
    chosen = values.get("infrastructure") or (infrastructures[0]["id"] if infrastructures else "")
    profiles = await page.find("/serviceProfiles", byoc_id=chosen) if chosen else None
    services = await page.get("/services")
    return page.render(
        "create_service.html",
        infrastructures=infrastructures,
        profiles=profiles or [],
        primaries=sorted(
            (each for each in services if each["isPrimary"]), key=lambda each: each["name"]
        ),
        values=values | {"infrastructure": chosen},
        own_address=await page.api.own_address(),
        **more,
    )


@router.post("/new")
async def create(page: Opened, form: FormDep) -> Response:
    """The answer holds the password, which is shown only once."""
    if page.is_resent:
        return page.redirect("/services", "resent")
    try:
        body = await request_body(page, form) | {"ipAccessList": chosen_allowlist(form)}
        answer = await page.api.post(f"{page.home}/services", body)
    except RefusedError as refused:
        return await show_form(page, form, error=refused.text, status=refused.status)
    return page.render(
        "service_created.html",
        service=answer["service"],
        password=answer.get("password"),
        body=body,
    )


@router.post("/estimate")
async def estimate(page: Opened, form: FormDep) -> Response:
    """Part of the form: what the service would add to the bill."""
    try:
        found = await page.api.post(f"{page.home}/estimate", await request_body(page, form))
        return page.render("estimate.html", estimate=found, problem=None)
    except RefusedError as refused:
        return page.render("estimate.html", estimate=None, problem=refused.text)


async def request_body(page: Page, form: Form) -> dict[str, Any]:
    known = (await page.get(""))["byocConfig"]
    infrastructure = next(
        (each for each in known if each["id"] == form.get("infrastructure")), None
    )
    if infrastructure is None:
        raise RefusedError(400, "infrastructure: Choose an infrastructure.")
    profiles = await page.get("/serviceProfiles", byoc_id=infrastructure["id"])
    memory = next(
        (each["memoryGi"] for each in profiles if each["profile"] == form.get("profile")), None
    )
    if memory is None:
        raise RefusedError(400, "profile: Choose a size.")
    body: dict[str, Any] = {
        "name": form.get("name", ""),
        "provider": infrastructure["cloudProvider"],
        "region": infrastructure["regionId"],
        "byocId": infrastructure["id"],
        "minReplicaMemoryGb": memory,
        "maxReplicaMemoryGb": memory,
        "numReplicas": number(form, "replicas"),
        "idleScaling": form.get("sleeps") == "yes",
    }
    if body["idleScaling"]:
        body["idleTimeoutMinutes"] = number(form, "idle")
    if form.get("backup"):
        body["backupId"] = form["backup"]
    elif form.get("warehouse"):
        body["dataWarehouseId"] = form["warehouse"]
        body["isReadonly"] = form.get("access") == "readOnly"
    return body
