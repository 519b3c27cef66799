"""The queries that make a service slow."""

from __future__ import annotations

from functools import partial
from typing import Any

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.forms import FormDep
from clickhouse_byoc.server.console.pages.logs import RANGES
from clickhouse_byoc.server.console.pages.service import ServicePage, ServicePageDep
from clickhouse_byoc.server.console.pages.submitting import lead_back, submit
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
RUN_ORDERS = {"slowest": "Duration", "newest": "Start time"}
lead_back(router, "/cancel", to="/queries")


@router.get("")
async def queries(shown: ServicePageDep, minutes: int = 60, sort: str = "time") -> Response:
    return await show_queries(shown, minutes, sort)


async def show_queries(
    shown: ServicePage, minutes: int = 60, sort: str = "time", **values: Any
) -> Response:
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
        path=f"{shown.api_path}/queries",
        **values,
    )


@router.get("/running")
async def running(shown: ServicePageDep) -> Response:
    """The part that refreshes itself."""
    found, failure = None, ""
    try:
        found = await shown.page.get(f"{shown.path}/queries/running")
    except RefusedError as refused:
        failure = refused.text
    path = f"{shown.api_path}/queries"
    return await shown.render("queries_running.html", running=found, failure=failure, path=path)


@router.post("/cancel")
async def cancel(shown: ServicePageDep, form: FormDep) -> Response:
    body = {"queryId": form.get("id", "")}
    send = partial(shown.page.api.post, f"{shown.api_path}/queries/cancel", body)
    return await submit(
        shown, send, then="/queries", notice="query_cancelled", or_show=show_queries
    )


@router.get("/runs")
async def runs(
    shown: ServicePageDep, shape: str, minutes: int = 60, sort: str = "slowest"
) -> Response:
    chosen = minutes if minutes in RANGES else 60
    order = sort if sort in RUN_ORDERS else "slowest"
    asked = {"shape": shape, "minutes": chosen, "sort": order}
    return await shown.render(
        "query_runs.html",
        runs=await shown.page.get(f"{shown.path}/queries/runs", **asked),
        asked=asked,
        ranges=RANGES.items(),
        orders=RUN_ORDERS.items(),
    )


@router.get("/run")
async def run(shown: ServicePageDep, query_id: str) -> Response:
    found = await shown.page.get(f"{shown.path}/queries/run", query_id=query_id)
    return await shown.render("query_run.html", run=found)
