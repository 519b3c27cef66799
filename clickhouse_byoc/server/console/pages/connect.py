"""How to connect to a service: a dialog on each of its pages, and a page of its own."""

from __future__ import annotations

import asyncio
import ipaddress
from collections.abc import Mapping
from typing import Any

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.contract.credentials import DEFAULT_USER
from clickhouse_byoc.contract.mysql import mysql_user
from clickhouse_byoc.server.console.connecting import CA_FILE, snippets
from clickhouse_byoc.server.console.forms import FormDep, one_line
from clickhouse_byoc.server.console.pages.service import SERVICE_PATH, ServicePage, ServicePageDep
from clickhouse_byoc.server.console.pages.submitting import lead_back, submit
from clickhouse_byoc.server.console.public_api import RefusedError
from clickhouse_byoc.server.identity.permissions import Permission

USERS_TIMEOUT_S = 3

router = APIRouter(prefix=SERVICE_PATH + "/connect")
lead_back(router, "/allow", to="/connect")


@router.get("")
async def connect(shown: ServicePageDep, reach: str = "", user: str = "") -> Response:
    return await show_connect(shown, reach=reach, user=user)


async def show_connect(
    shown: ServicePage, reach: str = "", user: str = "", **values: Any
) -> Response:
    """The dialog gets only the content."""
    connection = await shown.page.get(f"{shown.path}/connection")
    service = await shown.page.get(shown.path)
    users = await user_names(shown, service)
    user, for_mysql = user if user in users else DEFAULT_USER, mysql_user(service["objectName"])
    routes, has_ca = connection["routes"], "caCertificate" in connection
    route = next((each for each in routes if each["reach"] == reach), routes[0] if routes else None)
    in_dialog = "hx-request" in shown.page.request.headers
    return await shown.render(
        "connect_content.html" if in_dialog else "connect.html",
        path=f"{shown.api_path}/connect",
        in_dialog=in_dialog,
        connection=connection,
        route=route,
        snippets=snippets(route, has_ca=has_ca, mysql_user=for_mysql, user=user) if route else [],
        user=user,
        users=users,
        ca_file=CA_FILE,
        **values,
    )


async def user_names(shown: ServicePage, service: Mapping[str, Any]) -> list[str]:
    """The addresses are shown all the same if the users cannot be read."""
    if service["state"] != "running" or not shown.page.may(Permission.SQL_READ, shown.service_id):
        return []
    try:
        async with asyncio.timeout(USERS_TIMEOUT_S):
            return [each["name"] for each in await shown.page.get(f"{shown.path}/databaseUsers")]
    except RefusedError, TimeoutError:
        return []


@router.get(f"/{CA_FILE}")
async def ca_certificate(shown: ServicePageDep) -> Response:
    certificate = (await shown.page.get(f"{shown.path}/connection")).get("caCertificate")
    if certificate is None:
        raise RefusedError(404, "This infrastructure has not published a CA certificate.")
    headers = {"Content-Disposition": f'attachment; filename="{CA_FILE}"'}
    return Response(certificate, media_type="application/x-pem-file", headers=headers)


@router.post("/allow")
async def allow_address(shown: ServicePageDep, form: FormDep) -> Response:
    """Only adds, so that it cannot undo what someone else has changed."""

    async def send() -> None:
        source = single_address(form.get("address", ""))
        service = await shown.page.get(shown.path)
        if all(each["source"] not in (source, f"{source}/32") for each in service["ipAccessList"]):
            entry = {"source": source, "description": one_line(shown.page.me["email"])}
            await shown.page.api.patch(shown.api_path, {"ipAccessList": {"add": [entry]}})

    return await submit(
        shown, send, then="/connect", notice="allowed", or_show=show_connect, values=form
    )


def single_address(text: str) -> str:
    try:
        return str(ipaddress.IPv4Address(text))
    except ValueError:
        problem = f"address: {text!r} is not an IPv4 address, such as 192.0.2.7."
        raise RefusedError(400, f"{problem} Add ranges on the page Network.") from None
