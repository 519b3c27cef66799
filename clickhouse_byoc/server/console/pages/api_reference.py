"""The API's description of itself: a list of operations, and a page for each."""

from __future__ import annotations

from typing import Any

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.api_reference import (
    Operation,
    operation_at,
    operations_of,
    search_operations,
)
from clickhouse_byoc.server.console.page import Opened, Page
from clickhouse_byoc.server.console.public_api import RefusedError

router = APIRouter(prefix="/organizations/{organization_id}/api")


@router.get("")
async def operations(page: Opened, search: str = "", added: bool = False) -> Response:
    document = await document_of(page)
    topics: dict[str, list[Operation]] = {}
    for each in search_operations(document, search):
        if each.is_added or not added:
            topics.setdefault(each.spec["tags"][0], []).append(each)
    return page.render("api.html", document=document, topics=topics, search=search, added=added)


@router.get("/find")
async def find(page: Opened, method: str = "", url: str = "") -> Response:
    """For the link below an example."""
    path = url.partition("://")[2].partition("/")[2].partition("?")[0]
    found = operation_at(await document_of(page), method, f"/{path}")
    return page.redirect(f"/api/{found.id}" if found else "/api")


@router.get("/{operation_id}")
async def operation(page: Opened, operation_id: str) -> Response:
    document = await document_of(page)
    found = next((each for each in operations_of(document) if each.id == operation_id), None)
    if found is None:
        raise RefusedError(404, "There is no such operation.")
    origin = document["servers"][0]["url"]
    curl = found.curl(origin, {"organizationId": str(page.organization_id)})
    return page.render("api_operation.html", operation=found, curl=curl)


async def document_of(page: Page) -> dict[str, Any]:
    return await page.api.get_envelope("/openapi.json")
