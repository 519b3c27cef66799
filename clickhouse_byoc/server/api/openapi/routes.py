"""Serves the OpenAPI document."""

from __future__ import annotations

from typing import Any

from fastapi import APIRouter, Request, Response

from clickhouse_byoc.server.api.access import plane_of
from clickhouse_byoc.server.api.answers.base import Raw
from clickhouse_byoc.server.api.describing import JSON, describe
from clickhouse_byoc.server.api.responses import json_response

router = APIRouter()


@router.get("/openapi.json")
@describe("Get the OpenAPI document", Raw(JSON, dict[str, Any]), added=True)
def document(request: Request) -> Response:
    """Describes the operations of this server, in OpenAPI 3.1."""
    return json_response(request.app.state.description.document(plane_of(request).settings))
