"""All services, grouped by the data they share."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping
from typing import Annotated, Any
from uuid import UUID

from fastapi import APIRouter, Query
from starlette.responses import Response

from clickhouse_byoc.server.console.forms import FormDep
from clickhouse_byoc.server.console.navigation import SERVICE_TABS
from clickhouse_byoc.server.console.page import Opened

router = APIRouter(prefix="/organizations/{organization_id}/services")
Service = Mapping[str, Any]

PAGE_SIZE = 25
"""Warehouses on one page."""
COMMANDS = {"start": "started", "stop": "stopped", "awake": "woken"}


@router.get("")
async def services(
    page: Opened, search: str = "", state: str = "", after: Annotated[int, Query(ge=0)] = 0
) -> Response:
    found = await page.get("/services")
    wanted = [each for each in found if matches(each, search) and state in ("", each["state"])]
    grouped = warehouses(wanted)
    if after >= len(grouped):  # the services of the last page were deleted
        after = max(len(grouped) - 1, 0) // PAGE_SIZE * PAGE_SIZE
    shown = grouped[after : after + PAGE_SIZE]
    organization = None if found else await page.find("")
    return page.render(
        "services.html",
        warehouses=shown,
        primaries={each["dataWarehouseId"]: each["name"] for each in found if each["isPrimary"]},
        states=({state: 0} if state else {}) | Counter(each["state"] for each in found),
        search=search,
        state=state,
        after=after,
        previous=max(after - PAGE_SIZE, 0) if after else None,
        following=after + PAGE_SIZE if len(grouped) > after + PAGE_SIZE else None,
        skipped=sum(map(len, grouped[:after])),
        matching=len(wanted),
        total=len(found),
        needs_infrastructure=organization is not None and not organization.get("byocConfig"),
    )


@router.post("/{service_id}/state")
async def change_state(page: Opened, service_id: UUID, form: FormDep) -> Response:
    command = form.get("command", "")
    await page.api.patch(f"{page.home}/services/{service_id}/state", {"command": command})
    tab = next((each.path for each in SERVICE_TABS if each.path == form.get("from")), "")
    back = "/services" if form.get("from") == "services" else f"/services/{service_id}{tab}"
    return page.redirect(back, COMMANDS.get(command, ""))


def matches(service: Service, search: str) -> bool:
    """Every word occurs in the name, id, state, region or a tag."""
    tags = [f"{each['key']}={each.get('value', '')}" for each in service.get("tags") or ()]
    fields = (service[name] for name in ("name", "state", "region"))
    text = " ".join([*fields, *tags]).lower()
    return all(word in text or word == service["id"] for word in search.lower().split())


def warehouses(services: Iterable[Service]) -> list[list[Service]]:
    """The services of each warehouse. The primary comes first."""
    groups: dict[str, list[Service]] = {}
    for service in sorted(services, key=lambda each: (not each["isPrimary"], each["name"])):
        groups.setdefault(service["dataWarehouseId"], []).append(service)
    return sorted(groups.values(), key=lambda group: group[0]["name"].casefold())
