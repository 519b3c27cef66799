"""The queries that make a service slow."""

from __future__ import annotations

from typing import Any

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.pages.logs import RANGES
from clickhouse_byoc.server.console.pages.service import Shown
from clickhouse_byoc.server.console.public_api import RefusedError

router = APIRouter(prefix="/organizations/{organization_id}/services/{service_id}/queries")
ORDERS = {
    "time": "Total time",
    "slowest": "Latency",
    "runs": "Runs",
    "failures": "Errors",
    "memory": "Peak memory",
    "read": "Data read",
}


@router.get("")
async def queries(shown: Shown, minutes: int = 60, sort: str = "time") -> Response:
    chosen = minutes if minutes in RANGES else 60
    order = sort if sort in ORDERS else "time"
    found: list[dict[str, Any]] = []
    failure = ""
    try:
        found = await shown.page.get(f"{shown.path}/queries", minutes=chosen, sort=order)
    except RefusedError as refused:
        failure = refused.text
    return await shown.render(
        "queries.html",
        queries=found,
        failure=failure,
        chosen=chosen,
        ranges=RANGES.items(),
        order=order,
        orders=ORDERS.items(),
    )
