"""All services, grouped by the data they share."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any
from uuid import UUID

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.forms import Sent
from clickhouse_byoc.server.console.navigation import SERVICE_TABS
from clickhouse_byoc.server.console.page import Opened

router = APIRouter(prefix="/organizations/{organization_id}/services")
Service = Mapping[str, Any]

PAGE_SIZE = 50
"""Warehouses on one page."""
COMMANDS = {"start": "started", "stop": "stopped", "awake": "woken"}


@dataclass(frozen=True, kw_only=True)
class Warehouse:
    name: str
    services: tuple[Service, ...]
    """The primary comes first."""


@router.get("")
async def services(page: Opened, search: str = "", after: int = 0) -> Response:
    found = await page.get("/services")
    grouped = warehouses(each for each in found if matches(each, search))
    return page.render(
        "services.html",
        warehouses=grouped[after : after + PAGE_SIZE],
        after=after,
        more=after + PAGE_SIZE if len(grouped) > after + PAGE_SIZE else None,
        total=len(found),
        shown=sum(len(each.services) for each in grouped),
        search=search,
    )


@router.post("/{service_id}/state")
async def change_state(page: Opened, service_id: UUID, form: Sent) -> Response:
    command = form.get("command", "")
    await page.api.patch(f"{page.home}/services/{service_id}/state", {"command": command})
    tab = next((each.path for each in SERVICE_TABS if each.path == form.get("from")), "")
    back = "/services" if form.get("from") == "services" else f"/services/{service_id}{tab}"
    return page.redirect(back, COMMANDS.get(command, ""))


def matches(service: Service, search: str) -> bool:
    """Every word occurs in the name, state, region or a tag."""
    tags = [f"{each['key']}={each.get('value', '')}" for each in service.get("tags") or ()]
    text = " ".join([service["name"], service["state"], service["region"], *tags]).lower()
    return all(word in text for word in search.lower().split())


def warehouses(services: Iterable[Service]) -> list[Warehouse]:
    groups: dict[str, list[Service]] = {}
    for service in services:
        groups.setdefault(service["dataWarehouseId"], []).append(service)
    for group in groups.values():
        group.sort(key=lambda each: (not each["isPrimary"], each["name"]))
    made = [Warehouse(name=group[0]["name"], services=tuple(group)) for group in groups.values()]
    return sorted(made, key=lambda each: each.name)
