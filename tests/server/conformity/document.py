"""The published document of the Cloud API, and the operations that the server has."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from fastapi.dependencies.models import Dependant
from fastapi.routing import APIRoute

from clickhouse_byoc.server.api import unavailable
from clickhouse_byoc.server.api.access import OnOrganization, OnService
from clickhouse_byoc.server.app import ROUTERS
from tests.server.conformity.activity_types import activity_types
from tests.server.conformity.reduce_document import REDUCED

DOCUMENT: Mapping[str, Any] = json.loads(REDUCED.read_text())
PARAMETER = re.compile(r"\{[^}]+\}")


def key_of(method: str, path: str) -> str:
    """Such as "GET /v1/organizations/{}", whatever the parameters are called."""
    return f"{method.upper()} {PARAMETER.sub('{}', path)}"


PUBLISHED: Mapping[str, Mapping[str, Any]] = {
    key_of(method, path): operation
    for path, operations in DOCUMENT["paths"].items()
    for method, operation in operations.items()
}
OUT_OF_SCOPE = frozenset(key_of(*each.split()) for each in DOCUMENT["x-out-of-scope"])


ENVELOPE = {"status": {"type": "integer"}, "requestId": {"type": "string", "format": "uuid"}}
ERROR = {
    "type": "object",
    "properties": {**ENVELOPE, "error": {"type": "string", "pattern": "^[A-Z_]+(: .+|$)"}},
    "required": ["error"],
}
"""Of every refusal. The document shows it for the status 400 only."""


OWN_FIELDS = (
    *("link", "limit", "nextCursor", "before", "after", "objectName", "lastSeenAt"),
    "mysqlEnabled",
    "routing",
    "scalingPolicy",
    "hasSecondaries",
    *("keepsData", "progress", "restore", "infrastructureId", "serviceName", "duration"),
    "rows",
    *("details", "nextBackupAt", "warehouseName", "warehouseDisplayName"),
    *("maintainedStack", "run", "createdBy", "creatorLimit", "limitedKeys"),
)
"""Answers have these in more places than the document: links of invitations, pages of lists,
changed values and subjects of activities, whether the data of an infrastructure survives it, and
what a service is doing, how long a change takes, and what pipes have besides."""


def strict(value: Any) -> Any:
    """Without room for fields that the document does not know."""
    if isinstance(value, list):
        return [strict(each) for each in value]
    if not isinstance(value, dict):
        return value
    kept = {name: strict(each) for name, each in value.items()}
    if value.get("type") == "object" and isinstance(value.get("properties"), dict):
        kept.setdefault("additionalProperties", False)
        kept["patternProperties"] = {f"^({'|'.join(OWN_FIELDS)})$": {}}
    return kept


def strict_document() -> dict[str, Any]:
    """Of the operations that the server has."""
    found = built()
    refusal = {"content": {"application/json": {"schema": ERROR}}}
    paths = {
        path: {
            method: operation | {"responses": operation["responses"] | {"4XX": refusal}}
            for method, operation in operations.items()
            if (name := key_of(method, path)) in found and not found[name].is_refused
        }
        for path, operations in DOCUMENT["paths"].items()
    }
    found_document = strict({**DOCUMENT, "paths": paths})
    activity = found_document["components"]["schemas"]["Activity"]["properties"]
    activity["type"]["enum"] = sorted(activity_types())
    return found_document


@dataclass(frozen=True, kw_only=True)
class Built:
    permissions: frozenset[str]
    """Checked before the operation starts."""
    is_refused: bool
    is_empty: bool
    """The feature does not exist: the answer does not depend on the request."""


def built() -> dict[str, Built]:
    return {
        key_of(method, f"/v1{route.path}"): Built(
            permissions=frozenset(permissions(route.dependant)),
            is_refused=router is unavailable.router and method != "GET",
            is_empty=router is unavailable.router,
        )
        for router in reversed(ROUTERS)  # the first route that matches answers
        for route in router.routes
        if isinstance(route, APIRoute)
        for method in route.methods
    }


def permissions(dependant: Dependant) -> Iterator[str]:
    if isinstance(dependant.call, OnOrganization | OnService):
        yield from dependant.call.permissions
    for inner in dependant.dependencies:
        yield from permissions(inner)
