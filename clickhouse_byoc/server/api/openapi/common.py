"""What all operations share: the introduction, authentication, the envelope and errors."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from clickhouse_byoc.server.api import unavailable
from clickhouse_byoc.server.api.answers.base import ADDITION
from clickhouse_byoc.server.api.describing import JSON
from clickhouse_byoc.server.api.problems import Problem
from clickhouse_byoc.server.api.rate_limit import RESET
from clickhouse_byoc.server.identity.sessions import session_cookie
from clickhouse_byoc.server.settings import Settings

KEY, SESSION = "apiKey", "session"
ENVELOPE = {
    "status": {"type": "integer", "description": "The HTTP status."},
    "requestId": {"type": "string", "format": "uuid", "description": "As in the server's log."},
}
ERROR = {
    "type": "object",
    "required": ["error"],
    "properties": {
        **ENVELOPE,
        "error": {
            "type": "string",
            "description": "A code word such as `NOT_FOUND`, a colon, and what is wrong.",
        },
    },
}
PROBLEMS = {
    Problem.BAD_REQUEST: "A value is not valid. The text names the field.",
    Problem.UNAUTHORIZED: "The credentials are missing, wrong or expired.",
    Problem.FORBIDDEN: "The caller lacks a permission, or the feature does not exist here.",
    Problem.NOT_FOUND: "It does not exist, or the caller may not see it.",
    Problem.CONFLICT: "The current state does not allow it. The text says what to do.",
    Problem.FAILED_DEPENDENCY: "The cluster or the service cannot be reached.",
    Problem.TOO_MANY_REQUESTS: f"Wait for the seconds in the header `{RESET}`.",
    Problem.INTERNAL: "An unexpected error. The server's log has it under the request's ID.",
}
ERRORS = {
    problem.name: {
        "description": text,
        "content": {JSON: {"schema": {"$ref": "#/components/schemas/Error"}}},
    }
    for problem, text in PROBLEMS.items()
}


def introduction(settings: Settings) -> str:
    limit = settings.rate_limit
    missing = {each.feature for each in (*unavailable.EMPTY, *unavailable.ABSENT)}
    paragraphs = (
        "Manages ClickHouse services in your own cloud accounts. Clients of the ClickHouse Cloud"
        " API work with this server. Operations and fields that ClickHouse Cloud does not have"
        f" are marked with `{ADDITION}`.",
        "Sign in with the ID and the secret of an API key, as user name and password. A key may"
        f" send {limit.requests} requests in {limit.seconds:g} seconds.",
        "Answers have their content in `result`, and leave out fields without a value. Times are"
        " in UTC. Unknown fields and parameters of a request are ignored.",
        "These features of ClickHouse Cloud do not exist here, so their operations are refused or"
        f" return nothing: {'; '.join(sorted(missing | set(unavailable.PRODUCTS)))}.",
    )
    return "\n\n".join(paragraphs)


def security_schemes(settings: Settings) -> dict[str, Any]:
    return {
        KEY: {
            "type": "http",
            "scheme": "basic",
            "description": "The ID and the secret of an API key. An operation lists the"
            " permissions that the key's roles must grant.",
        },
        SESSION: {
            "type": "apiKey",
            "in": "cookie",
            "name": session_cookie(is_https=settings.is_https),
            "description": "Of a person who has signed in. Requests that change something also"
            " need the header `X-Form-Token`.",
        },
    }


def envelope(result: Mapping[str, Any] | None, beside: Mapping[str, Any]) -> dict[str, Any]:
    own = {} if result is None else {"result": result}
    fields = {**ENVELOPE, **own, **beside}
    return {"type": "object", "required": [*ENVELOPE, *own], "properties": fields}
