"""The OpenAPI document of this server, from its routes.

FastAPI derives parameters, bodies and schemas. This adds what it cannot know: the envelope, errors
and permissions.
"""

from __future__ import annotations

import inspect
import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from functools import cached_property
from importlib.metadata import version
from typing import Any

from fastapi import APIRouter, FastAPI
from fastapi.dependencies.models import Dependant
from fastapi.routing import APIRoute
from pydantic.alias_generators import to_camel

from clickhouse_byoc.server.api import unavailable
from clickhouse_byoc.server.api.access import (
    OnOrganization,
    OnService,
    limited_access,
    unlimited_access,
)
from clickhouse_byoc.server.api.answers.base import ADDITION, IS_ANSWER, Raw
from clickhouse_byoc.server.api.describing import DESCRIPTIONS, JSON, Description
from clickhouse_byoc.server.api.openapi import common
from clickhouse_byoc.server.api.openapi.common import KEY, SESSION
from clickhouse_byoc.server.api.openapi.examples import EXAMPLES
from clickhouse_byoc.server.api.openapi.vocabulary import (
    FIELDS,
    OTHER_TOPIC,
    PARAMETERS,
    TOPICS,
    topic_of,
)
from clickhouse_byoc.server.api.problems import Problem
from clickhouse_byoc.server.settings import Settings

Routers = Iterable[tuple[str, APIRouter]]
"""Routers, each with the prefix under which it is served."""
NULL = {"type": "null"}
OF_THE_FRAMEWORK = ("HTTPValidationError", "ValidationError")
"""FastAPI's answer to invalid requests, which this server replaces."""


@dataclass(frozen=True, kw_only=True)
class Operation:
    method: str
    path: str
    route: APIRoute

    @property
    def description(self) -> Description:
        """A route without a description is listed too, with what is known of it."""
        unknown = Description(summary=self.route.name.replace("_", " ").capitalize(), result=Any)
        return DESCRIPTIONS.get(self.route.endpoint, unknown)


@dataclass(frozen=True)
class ApiDescription:
    routers: Routers

    def document(self, settings: Settings) -> dict[str, Any]:
        paths, schemas = self._paths_and_schemas
        return {
            "openapi": "3.1.0",
            "info": {
                "title": "Control plane API",
                "version": version("clickhouse-byoc"),
                "description": common.introduction(settings),
            },
            "servers": [{"url": settings.public_url}],
            "tags": [{"name": each} for each in (OTHER_TOPIC, *TOPICS)],
            "paths": paths,
            "components": {
                "schemas": {"Error": common.ERROR, **schemas},
                "responses": common.ERRORS,
                "securitySchemes": common.security_schemes(settings),
            },
        }

    @cached_property
    def _paths_and_schemas(self) -> tuple[dict[str, Any], dict[str, Any]]:
        operations = list(offered_operations(self.routers))
        derived = derive(operations)
        paths: dict[str, dict[str, Any]] = {}
        for each in operations:
            path = re.sub(r"\{(\w+)\}", lambda name: f"{{{to_camel(name[1])}}}", each.path)
            found = derived["paths"][each.path][each.method]
            paths.setdefault(path, {})[each.method] = operation_object(each, path, found)
        schemas = {
            name: tidy(each) | ({"examples": [EXAMPLES[name]]} if name in EXAMPLES else {})
            for name, each in derived["components"]["schemas"].items()
            if name not in OF_THE_FRAMEWORK
        }
        return paths, schemas


def offered_operations(routers: Routers) -> Iterator[Operation]:
    for prefix, router in routers:
        for route in router.routes if router is not unavailable.router else ():
            if isinstance(route, APIRoute) and route.include_in_schema:
                for method in sorted(route.methods or ()):
                    yield Operation(method=method.lower(), path=prefix + route.path, route=route)


def derive(operations: Iterable[Operation]) -> dict[str, Any]:
    """FastAPI's document of the same routes, with the types of their results. The routes that serve
    have none, which spares each server the time to analyse them."""
    app = FastAPI()
    for each in operations:
        result = each.description.result
        app.add_api_route(
            each.path,
            each.route.endpoint,
            methods=[each.method],
            response_model=result.json if isinstance(result, Raw) else result,
            deprecated=each.route.deprecated,
        )
    return app.openapi()


def operation_object(operation: Operation, path: str, derived: Mapping[str, Any]) -> dict[str, Any]:
    described, route = operation.description, operation.route
    summary = route.summary or described.summary
    result = tidy(derived["responses"]["200"]["content"][JSON]["schema"])
    errors = {
        str(each.value): {"$ref": f"#/components/responses/{each.name}"}
        for each in problems_of(path)
    }
    more = dict(described.more)
    answers = more.pop("responses", {})
    has_own_success = any(status < "400" and status != "206" for status in answers)
    parameters = [*map(parameter, derived.get("parameters", ())), *more.pop("parameters", ())]
    found = {
        "operationId": operation_id(summary),
        "summary": summary,
        "description": " ".join((inspect.getdoc(route.endpoint) or "").split()),
        "tags": [topic_of(path)],
        "deprecated": route.deprecated,
        ADDITION: described.added,
        "parameters": parameters,
        "requestBody": tidy(derived.get("requestBody")),
        "responses": ({} if has_own_success else success(described, result)) | answers | errors,
    }
    security = {"security": security_of(path, route.dependant)}
    return {name: value for name, value in found.items() if value} | security | more


def operation_id(summary: str) -> str:
    """Returns an id such as createService. Generated clients name their methods after it."""
    words = re.findall("[a-z0-9]+", summary.lower().replace("'s", ""))
    return to_camel("_".join(each for each in words if each not in ("a", "an", "the")))


def parameter(derived: Mapping[str, Any]) -> dict[str, Any]:
    name = to_camel(derived["name"]) if derived["in"] == "path" else derived["name"]
    known = {"description": PARAMETERS[name]} if name in PARAMETERS else {}
    return {**known, **derived, "name": name, "schema": without_null(tidy(derived["schema"]))}


def success(described: Description, result: Mapping[str, Any]) -> dict[str, Any]:
    if isinstance(described.result, Raw):
        content = {described.result.media_type: {"schema": result or {"type": "string"}}}
    else:
        schema = common.envelope(None if described.result is None else result, described.beside)
        content = {JSON: {"schema": schema}}
    return {"200": {"description": "Success.", "content": content}}


def problems_of(path: str) -> Iterable[Problem]:
    return () if topic_of(path) == "Server" else Problem


def security_of(path: str, dependant: Dependant) -> list[dict[str, list[str]]]:
    """Returns an empty list for an operation that anyone may call."""
    calls = list(dependencies_of(dependant))
    guards = [each for each in calls if isinstance(each, OnOrganization | OnService)]
    if not guards and limited_access not in calls and unlimited_access not in calls:
        return []
    permissions = [each.value for guard in guards for each in guard.permissions]
    schemes = (SESSION,) if path.startswith("/auth/") else (KEY, SESSION)
    return [{scheme: permissions} for scheme in schemes]


def dependencies_of(dependant: Dependant) -> Iterator[Any]:
    for each in dependant.dependencies:
        yield each.call
        yield from dependencies_of(each)


def tidy(schema: Any) -> Any:
    """Removes titles that repeat a name, and adds the descriptions of well-known fields."""
    if isinstance(schema, list):
        return [tidy(each) for each in schema]
    if not isinstance(schema, dict):
        return schema
    kept = {
        name: tidy(each) for name, each in schema.items() if name not in ("title", "properties")
    }
    if "properties" in schema:
        kept["properties"] = {
            name: ({"description": FIELDS[name]} if name in FIELDS else {}) | tidy(each)
            for name, each in schema["properties"].items()
        }
    if kept.pop(IS_ANSWER, False):
        kept["properties"] = {name: without_null(each) for name, each in kept["properties"].items()}
    return kept


def without_null(schema: Mapping[str, Any]) -> dict[str, Any]:
    """Removes null from the schema of a parameter or response field, which is omitted instead."""
    others = [each for each in schema.get("anyOf", ()) if each != NULL]
    rest = {name: each for name, each in schema.items() if name != "anyOf"}
    return (others[0] if len(others) == 1 else {"anyOf": others} if others else {}) | rest
