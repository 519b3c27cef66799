"""Access requests from the operator's staff."""

from __future__ import annotations

from typing import Any
from urllib.parse import quote
from uuid import UUID

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.forms import FormDep, SentLists, at_least_one, number
from clickhouse_byoc.server.console.page import Opened, Page
from clickhouse_byoc.server.console.public_api import RefusedError

router = APIRouter(prefix="/organizations/{organization_id}/access")
SCOPES = {
    "metrics": "Metrics",
    "systemTables": "System tables of ClickHouse",
    "kubernetesRead": "Read Kubernetes objects",
    "kubernetesWrite": "Change Kubernetes objects",
}
MODES = {"never": "Never", "always": "Always", "window": "For some hours from now"}
DECISIONS = {"approve": "approved", "deny": "denied", "end": "ended"}


@router.get("")
async def requests(page: Opened) -> Response:
    return await show(page)


async def show(page: Page, **values: Any) -> Response:
    organization = await page.get("")
    infrastructures = organization.get("byocConfig") or []
    policies = {
        each["id"]: await page.find(f"/byocInfrastructure/{each['id']}/customerAuthorizedAccess")
        for each in infrastructures
    }
    return page.render(
        "access.html",
        unreachable=[
            each["displayName"] for each in infrastructures if policies[each["id"]] is None
        ],
        requests=await page.get("/accessRequests"),
        infrastructures=infrastructures,
        policies=policies,
        services=await page.get("/services"),
        scopes=SCOPES,
        modes=MODES,
        credentials=values.pop("credentials", None),
        **values,
    )


@router.get("/pending")
async def pending_count(page: Opened) -> Response:
    """A part of the menu. It asks every cluster, so pages do not wait for it."""
    requests = await page.get("/accessRequests")
    return page.render("pending.html", count=sum(each["phase"] == "Pending" for each in requests))


@router.post("")
async def request(page: Opened, sent: SentLists) -> Response:
    form = {name: values[-1] for name, values in sent.items()}
    try:
        body = {
            "infrastructureId": form.get("infrastructure"),
            "serviceId": form.get("service") or None,
            "scopes": at_least_one(sent, "scopes", "scope"),
            "reason": form.get("reason", ""),
            "durationMinutes": 60 * (number(form, "hours") or 1),
        }
        await page.api.post(f"{page.home}/accessRequests", body)
    except RefusedError as refused:
        typed = form | {"scopes": sent.get("scopes", [])}
        return await show(page, typed=typed, error=refused.text, status=refused.status)
    return page.redirect("/access", "requested")


@router.post("/{infrastructure_id}")
async def change_policy(page: Opened, infrastructure_id: UUID, form: FormDep) -> Response:
    """When requests are approved automatically."""
    body: dict[str, Any] = {"mode": form.get("mode")}
    path = f"{page.home}/byocInfrastructure/{infrastructure_id}/customerAuthorizedAccess"
    try:
        if body["mode"] == "window":
            body["durationSeconds"] = 3600 * (number(form, "hours") or 1)
        await page.api.patch(path, body)
    except RefusedError as refused:
        return await show(page, error=refused.text, status=refused.status)
    return page.redirect("/access", "saved")


@router.post("/{infrastructure_id}/{name}")
async def decide(page: Opened, infrastructure_id: UUID, name: str, form: FormDep) -> Response:
    decision = form.get("decision", "")
    path = f"{page.home}/accessRequests/{infrastructure_id}/{quote(name, safe='')}"
    try:
        if decision == "credentials":
            return await show(page, credentials=await page.api.get(f"{path}/credentials"))
        await page.api.post(f"{path}/{decision}")
    except RefusedError as refused:
        return await show(page, error=refused.text, status=refused.status)
    return page.redirect("/access", DECISIONS.get(decision, ""))
