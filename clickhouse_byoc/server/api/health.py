"""For probes: whether the process responds, and whether it can serve requests."""

from __future__ import annotations

from fastapi import APIRouter, Request, Response
from sqlalchemy import text
from sqlalchemy.exc import SQLAlchemyError

from clickhouse_byoc.server.api.access import plane_of
from clickhouse_byoc.server.api.responses import json_response

PATH = "/health"
router = APIRouter()


@router.get(PATH)
async def health() -> Response:
    return json_response({"status": "ok"})


@router.get(f"{PATH}/ready")
def ready(request: Request) -> Response:
    try:
        with plane_of(request).database.read() as session:
            session.execute(text("SELECT 1"))
    except SQLAlchemyError:
        return json_response({"status": "the database does not respond"}, 503)
    return json_response({"status": "ok"})
