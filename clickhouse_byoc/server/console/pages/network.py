"""Who may connect to a service, and through what."""

from __future__ import annotations

from functools import partial
from typing import Any

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.allowlist import allowlist_change, allowlist_fields
from clickhouse_byoc.server.console.forms import FormDep
from clickhouse_byoc.server.console.pages.service import SERVICE_PATH, ServicePage, ServicePageDep
from clickhouse_byoc.server.console.pages.submitting import lead_back, submit

router = APIRouter(prefix=SERVICE_PATH + "/network")
lead_back(router, "/mysql", to="/network")
lead_back(router, "/routing", to="/network")


@router.get("")
async def network(shown: ServicePageDep) -> Response:
    return await show_network(shown)


async def show_network(shown: ServicePage, **values: Any) -> Response:
    service = await shown.page.get(shown.path)
    return await shown.render(
        "network.html",
        path=f"{shown.api_path}/network",
        connection=await shown.page.get(f"{shown.path}/connection"),
        private=await shown.page.find(f"{shown.path}/privateEndpointConfig"),
        values=values.pop("values", allowlist_fields(service["ipAccessList"])),
        **values,
    )


@router.post("")
async def change_network(shown: ServicePageDep, form: FormDep) -> Response:
    async def send() -> None:
        service = await shown.page.get(shown.path)
        if change := allowlist_change(service["ipAccessList"], form):
            await shown.page.api.patch(shown.api_path, {"ipAccessList": change})

    return await submit(shown, send, then="/network", or_show=show_network, values=form)


@router.post("/mysql")
async def switch_mysql(shown: ServicePageDep, form: FormDep) -> Response:
    endpoint = {"protocol": "mysql", "enabled": form.get("mysql") == "on"}
    send = partial(shown.page.api.patch, shown.api_path, {"endpoints": [endpoint]})
    return await submit(shown, send, then="/network", or_show=show_network)


@router.post("/routing")
async def change_routing(shown: ServicePageDep, form: FormDep) -> Response:
    send = partial(shown.page.api.patch, shown.api_path, {"routing": form.get("routing", "")})
    return await submit(shown, send, then="/network", or_show=show_network)
