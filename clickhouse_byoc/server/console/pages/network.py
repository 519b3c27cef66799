"""Who may connect to a service, and how."""

from __future__ import annotations

from typing import Any

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.allowlist import allowlist_change, allowlist_fields
from clickhouse_byoc.server.console.forms import Sent
from clickhouse_byoc.server.console.pages.service import SERVICE_PATH, ServicePage, Shown
from clickhouse_byoc.server.console.public_api import RefusedError

router = APIRouter(prefix=SERVICE_PATH)


@router.get("/network")
async def network(shown: Shown) -> Response:
    return await show_network(shown)


async def show_network(shown: ServicePage, **values: Any) -> Response:
    private = await shown.page.find(f"{shown.path}/privateEndpointConfig")
    service = await shown.page.get(shown.path)
    found = {"values": allowlist_fields(service["ipAccessList"])} | values
    found["path"] = f"{shown.api_path}/network"
    own = await shown.page.api.own_address()
    return await shown.render("network.html", private=private, own_address=own, **found)


@router.post("/network")
async def change_network(shown: Shown, form: Sent) -> Response:
    service = await shown.page.get(shown.path)
    try:
        if change := allowlist_change(service["ipAccessList"], form):
            await shown.page.api.patch(shown.api_path, {"ipAccessList": change})
    except RefusedError as refused:
        return await show_network(shown, error=refused.text, status=refused.status, values=form)
    return shown.page.redirect(f"{shown.path}/network", "saved")


@router.post("/network/mysql")
async def switch_mysql(shown: Shown, form: Sent) -> Response:
    endpoint = {"protocol": "mysql", "enabled": form.get("mysql") == "on"}
    try:
        await shown.page.api.patch(shown.api_path, {"endpoints": [endpoint]})
    except RefusedError as refused:
        return await show_network(shown, error=refused.text, status=refused.status)
    return shown.page.redirect(f"{shown.path}/network", "saved")
