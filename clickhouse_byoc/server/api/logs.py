"""Logs of services, read from the log store or their pods."""

from __future__ import annotations

from datetime import timedelta
from typing import Annotated

from fastapi import APIRouter, Query, Response

from clickhouse_byoc.contract.log_levels import LEVELS
from clickhouse_byoc.operations.pod_logs import LogQuery
from clickhouse_byoc.operations.services.logs import ServiceLogs
from clickhouse_byoc.operations.services.view import service_view
from clickhouse_byoc.server.api.access import ServiceAccess, on_service
from clickhouse_byoc.server.api.answers import monitoring as answers
from clickhouse_byoc.server.api.describing import describe
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.identity.permissions import Permission

MAX_MINUTES = 365 * 24 * 60
MAX_LINES = 5000
MAX_TEXT_LENGTH = 1000

NOTICE = {"notice": {"type": "string", "description": "Why lines may be missing."}}
router = APIRouter()


@router.get("/organizations/{organization_id}/services/{service_id}/logs")
@describe("Search the logs of a service", list[answers.LogLine], added=True, beside=NOTICE)
def logs(
    access: Annotated[ServiceAccess, on_service(Permission.SQL_READ)],
    minutes: Annotated[int, Query(ge=1, le=MAX_MINUTES)] = 60,
    text: Annotated[str, Query(max_length=MAX_TEXT_LENGTH)] = "",
    replica: Annotated[str | None, Query(pattern="^[a-z0-9]{1,20}$")] = None,
    level: Annotated[str | None, Query(pattern=f"^({'|'.join(LEVELS)})$")] = None,
    limit: Annotated[int, Query(ge=1, le=MAX_LINES)] = 200,
) -> Response:
    """Lines can contain parts of queries, so this needs the permission to read data."""
    cluster = access.plane.clusters.cluster(access.service.infrastructure)
    query = LogQuery(
        since=timedelta(minutes=minutes),
        text=text,
        replica=replica,
        levels=LEVELS[LEVELS.index(level) :] if level else (),
        most=limit,
    )
    view, notices = service_view(access.service.document), list[str]()
    found = ServiceLogs(cluster=cluster, view=view).search(query, notices.append)
    lines = [answers.LogLine.from_record(line) for line in found]
    return success(access.request, lines, **({"notice": notices[0]} if notices else {}))
