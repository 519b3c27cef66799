"""Queries of services, summed up by their shape."""

from __future__ import annotations

from dataclasses import asdict
from datetime import timedelta
from typing import Annotated, Any

from fastapi import APIRouter, Query, Response
from pydantic.alias_generators import to_camel

from clickhouse_byoc.operations.services.queries import service_queries
from clickhouse_byoc.operations.services.query_shapes import MAX_PERIOD, Order, QueryShape
from clickhouse_byoc.operations.services.view import service_view
from clickhouse_byoc.server.api.access import ServiceAccess, on_service
from clickhouse_byoc.server.api.answers import monitoring as answers
from clickhouse_byoc.server.api.describing import describe
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.identity.permissions import Permission

MAX_MINUTES = int(MAX_PERIOD.total_seconds() // 60)

router = APIRouter()


@router.get("/organizations/{organization_id}/services/{service_id}/queries")
@describe("List queries by shape", list[answers.QueryShape], added=True)
def queries(
    access: Annotated[ServiceAccess, on_service(Permission.SQL_READ)],
    minutes: Annotated[int, Query(ge=1, le=MAX_MINUTES)] = 60,
    sort: Order = Order.TIME,
    limit: Annotated[int, Query(ge=1, le=500)] = 50,
) -> Response:
    """It reveals table and column names, so this needs the permission to read data."""
    cluster = access.plane.clusters.cluster(access.service.infrastructure)
    view = service_view(access.service.document)
    found = service_queries(cluster, view, since=timedelta(minutes=minutes), order=sort, most=limit)
    return success(access.request, [document(each) for each in found])


def document(shape: QueryShape) -> dict[str, Any]:
    fields = asdict(shape) | {"is_slower": shape.is_slower}
    return {to_camel(name): value for name, value in fields.items()}
