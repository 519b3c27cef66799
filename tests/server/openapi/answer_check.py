"""Compares every answer that a test gets from the API with the OpenAPI document."""

from __future__ import annotations

import json
import re
from functools import cache
from pathlib import Path
from typing import Any

from jsonschema_rs import Draft202012Validator
from starlette.datastructures import Headers
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from clickhouse_byoc.server.api.describing import JSON
from clickhouse_byoc.server.app import DESCRIPTION
from clickhouse_byoc.server.settings import Settings

HOW = "Answers are described in clickhouse_byoc/server/api/answers."


@cache
def document() -> dict[str, Any]:
    return DESCRIPTION.document(Settings(database="sqlite://", data_folder=Path()))


class AnswerCheck:
    """Middleware. It adds what differs to `differences`, and leaves the answer as it is."""

    def __init__(self, app: ASGIApp, differences: list[str]) -> None:
        self.app, self.differences = app, differences

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        method = scope.get("method", "").lower()
        path = documented_path(method, scope.get("path", ""))
        status, media_type, parts = 0, "", list[bytes]()

        async def watch(message: Message) -> None:
            nonlocal status, media_type
            if message["type"] == "http.response.start":
                status = message["status"]
                media_type = Headers(scope=message).get("content-type", "").partition(";")[0]
            else:
                parts.append(message.get("body", b"") if media_type == JSON else b"")
                if path and not message.get("more_body"):
                    self.differences += differences(
                        method, path, status, media_type, b"".join(parts)
                    )
            await send(message)

        await self.app(scope, receive, watch if path else send)


def documented_path(method: str, path: str) -> str | None:
    found = (each for each, pattern in patterns(method) if pattern.fullmatch(path))
    return next(found, None)


@cache
def patterns(method: str) -> list[tuple[str, re.Pattern[str]]]:
    paths = [path for path, operations in document()["paths"].items() if method in operations]
    paths.sort(key=lambda path: path.count("{"))
    return [(path, re.compile(re.sub(r"\{\w+\}", "[^/]+", path))) for path in paths]


def differences(method: str, path: str, status: int, media_type: str, body: bytes) -> list[str]:
    name = f"{method.upper()} {path} {status}"
    if (answer := documented_answer(method, path, status)) is None:
        return [f"{name}: the status is not in the document"]
    content = answer.get("content", {})
    if not content or "*/*" in content:
        return []
    if media_type not in content:
        return [f"{name}: {media_type!r} is not in the document"]
    errors = validator(method, path, status).iter_errors(json.loads(body)) if body else ()
    return [f"{name}: {each.instance_path}: {each.message[:300]}. {HOW}" for each in errors]


def documented_answer(method: str, path: str, status: int) -> dict[str, Any] | None:
    found = document()["paths"][path][method]["responses"].get(str(status))
    if found and "$ref" in found:
        return document()["components"]["responses"][found["$ref"].rpartition("/")[2]]
    return found


@cache
def validator(method: str, path: str, status: int) -> Draft202012Validator:
    schema = documented_answer(method, path, status)["content"][JSON]["schema"]
    return Draft202012Validator(closed(schema) | closed_components(), validate_formats=True)


@cache
def closed_components() -> dict[str, Any]:
    return closed({"components": {"schemas": document()["components"]["schemas"]}})


def closed(schema: Any) -> Any:
    """Without room for fields that the document lacks. Clients get it open, for later releases."""
    if isinstance(schema, list):
        return [closed(each) for each in schema]
    if not isinstance(schema, dict):
        return schema
    has_fields = schema.get("type") == "object" and "properties" in schema
    inner = {name: closed(each) for name, each in schema.items()}
    return ({"additionalProperties": False} if has_fields else {}) | inner
