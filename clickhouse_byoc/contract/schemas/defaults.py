"""Defaults and limits of fields, read from the schemas."""

from collections.abc import Mapping
from typing import Any

from clickhouse_byoc.contract.schemas.parts import Schema


def with_defaults(schema: Schema, value: Mapping[str, Any]) -> dict[str, Any]:
    """Drops nulls and fills in the defaults, like the API server does."""
    found = {name: each for name, each in value.items() if each is not None}
    for name, field in schema.get("properties", {}).items():
        if name not in found and "default" in field:
            found[name] = field["default"]
        if isinstance(found.get(name), Mapping) and "properties" in field:
            found[name] = with_defaults(field, found[name])
    return found


def field_of(schema: Schema, path: str) -> Schema:
    """The schema of a nested field, such as `keeper.replicas`."""
    for name in path.split("."):
        schema = schema["properties"][name]
    return schema


def default_and_limits(schema: Schema, path: str) -> dict[str, Any]:
    """Arguments for a pydantic field."""
    names = {"default": "default", "minimum": "ge", "maximum": "le"}
    return {names[key]: value for key, value in field_of(schema, path).items() if key in names}
