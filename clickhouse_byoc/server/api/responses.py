"""Responses as clients expect them: an envelope, no nulls, timestamps in UTC."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from datetime import UTC, date, datetime
from typing import Any
from uuid import UUID

from pydantic import BaseModel
from starlette.requests import Request
from starlette.responses import Response

from clickhouse_byoc.server.api.answers.base import Answer
from clickhouse_byoc.server.api.problems import ApiError


def success(
    request: Request, result: Answer | Sequence[Answer] | None = None, **page: Any
) -> Response:
    """`page` holds fields beside the result, such as nextCursor. They may be null."""
    body = {"status": 200, "requestId": request.state.request_id}
    if result is not None:
        body["result"] = json_value(result)
    return json_response(body | {name: json_value(value) for name, value in page.items()})


def failure(request: Request, error: ApiError) -> Response:
    """An error without a text is only its code word, as ClickHouse Cloud's rate limit is."""
    status = error.problem.value
    if not error.text:
        return json_response({"error": error.problem.name}, status, error.headers)
    body = {"status": status, "error": str(error), "requestId": request.state.request_id}
    return json_response(body, status, error.headers)


def json_response(
    body: Any, status: int = 200, headers: Mapping[str, str] | None = None
) -> Response:
    return Response(encode(body), status, dict(headers or {}), media_type="application/json")


def json_value(value: Any) -> Any:
    """Values for JSON. Fields that are None are left out."""
    if value is None or isinstance(value, str | int):
        return value
    if isinstance(value, Answer):
        return json_value({key: getattr(value, name) for name, key in value.json_names.items()})
    if isinstance(value, BaseModel):
        return json_value(value.model_dump(by_alias=True))
    if isinstance(value, Mapping):
        return {str(name): json_value(each) for name, each in value.items() if each is not None}
    if isinstance(value, list | tuple | set | frozenset):
        return [json_value(each) for each in value]
    if isinstance(value, datetime):
        return instant(value)
    if isinstance(value, date):
        return value.isoformat()
    if isinstance(value, UUID):
        return str(value)
    if isinstance(value, float) and value.is_integer():
        return int(value)  # some clients reject 16.0
    return value


def instant(moment: datetime) -> str:
    return moment.astimezone(UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")


def json_text(answer: Answer) -> bytes:
    return encode(json_value(answer))


def encode(body: Any) -> bytes:
    return json.dumps(body, ensure_ascii=False, separators=(",", ":")).encode()
