"""Queries of services: summed up by their shape, one by one, and while they run."""

from __future__ import annotations

from datetime import timedelta
from typing import Annotated

from fastapi import APIRouter, Query, Response
from pydantic import Field

from clickhouse_byoc.operations.services.queries import service_queries
from clickhouse_byoc.operations.services.query_runs import QueryRuns
from clickhouse_byoc.operations.services.query_shapes import MAX_PERIOD, Order, RunOrder
from clickhouse_byoc.operations.services.view import service_view
from clickhouse_byoc.server.api.access import ServiceAccess, on_service
from clickhouse_byoc.server.api.answers import everyday
from clickhouse_byoc.server.api.answers import monitoring as answers
from clickhouse_byoc.server.api.bodies import Body
from clickhouse_byoc.server.api.describing import describe
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.identity.permissions import Permission

MAX_MINUTES = int(MAX_PERIOD.total_seconds() // 60)

QUERIES = "/organizations/{organization_id}/services/{service_id}/queries"
Reader = Annotated[ServiceAccess, on_service(Permission.SQL_READ)]

router = APIRouter()


class Cancellation(Body):
    query_id: str = Field(min_length=1)
    """The `id` of a running query."""


@router.get(QUERIES)
@describe("List queries by shape", list[answers.QueryShape], added=True)
def queries(
    access: Reader,
    minutes: Annotated[int, Query(ge=1, le=MAX_MINUTES)] = 60,
    sort: Order = Order.TIME,
    limit: Annotated[int, Query(ge=1, le=500)] = 50,
) -> Response:
    """It reveals table and column names, so this needs the permission to read data."""
    cluster = access.plane.clusters.cluster(access.service.infrastructure)
    view = service_view(access.service.document)
    found = service_queries(cluster, view, since=timedelta(minutes=minutes), order=sort, most=limit)
    return success(access.request, [answers.QueryShape.from_record(each) for each in found])


@router.get(QUERIES + "/running")
@describe("List running queries", everyday.RunningQueries, added=True)
def running(access: Reader) -> Response:
    """On all replicas. It does not wake the service."""
    found = runs_of(access).running()
    queries = [everyday.RunningQuery.from_record(each) for each in found.queries]
    return success(
        access.request,
        everyday.RunningQueries(queries=queries, silent_replicas=found.silent_replicas),
    )


@router.post(QUERIES + "/cancel")
@describe("Cancel a query", added=True)
def cancel(
    access: Annotated[ServiceAccess, on_service(Permission.SQL_ADMIN)], body: Cancellation
) -> Response:
    """An INSERT keeps the blocks that it has written."""
    runs_of(access).cancel(body.query_id)
    access.record("query_cancel", service_id=access.service_id, after={"queryId": body.query_id})
    return success(access.request)


@router.get(QUERIES + "/runs")
@describe("List the runs of a shape", list[everyday.QueryRun], added=True)
def runs(
    access: Reader,
    shape: str,
    minutes: Annotated[int, Query(ge=1, le=MAX_MINUTES)] = 60,
    sort: RunOrder = RunOrder.SLOWEST,
    limit: Annotated[int, Query(ge=1, le=500)] = 50,
) -> Response:
    since = timedelta(minutes=minutes)
    found = runs_of(access).of_shape(shape, since=since, order=sort, most=limit)
    return success(access.request, [everyday.QueryRun.from_record(each) for each in found])


@router.get(QUERIES + "/run")
@describe("Get a run with its plan", everyday.ExplainedRun, added=True)
def run(access: Reader, query_id: str) -> Response:
    """If a client has used the ID several times, this is its last run."""
    operations = runs_of(access)
    found = operations.with_id(query_id)
    plan = operations.explain(found)
    explained = everyday.ExplainedRun.from_record(found, plan=plan.text, plan_problem=plan.problem)
    return success(access.request, explained)


def runs_of(access: ServiceAccess) -> QueryRuns:
    cluster = access.plane.clusters.cluster(access.service.infrastructure)
    return QueryRuns(cluster=cluster, view=service_view(access.service.document))
