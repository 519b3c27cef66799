"""Routes for probes: whether the process responds, and whether it can serve requests."""

from __future__ import annotations

from fastapi import APIRouter, Request, Response
from sqlalchemy import text
from sqlalchemy.exc import SQLAlchemyError

from clickhouse_byoc.server.api.access import plane_of
from clickhouse_byoc.server.api.answers import identity as answers
from clickhouse_byoc.server.api.answers.base import Raw
from clickhouse_byoc.server.api.describing import JSON, describe
from clickhouse_byoc.server.api.responses import json_response, json_value

PATH = "/health"
NOT_READY = {"responses": {"503": {"description": "The database does not respond."}}}
router = APIRouter()


@router.get(PATH)
@describe("Check that the server responds", Raw(JSON, answers.ServerHealth), added=True)
async def health() -> Response:
    return json_response(json_value(answers.ServerHealth(status="ok")))


@router.get(f"{PATH}/ready")
@describe(
    "Check that the server is ready", Raw(JSON, answers.ServerHealth), added=True, more=NOT_READY
)
def ready(request: Request) -> Response:
    try:
        with plane_of(request).database.read() as session:
            session.execute(text("SELECT 1"))
    except SQLAlchemyError:
        return json_response(
            json_value(answers.ServerHealth(status="the database does not respond")), 503
        )
    return json_response(json_value(answers.ServerHealth(status="ok")))
