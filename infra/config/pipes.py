"""Pipes of a service. Their keys are derived from the schema of the object."""

from __future__ import annotations

from enum import StrEnum
from typing import TYPE_CHECKING, Annotated, Any

from pydantic import AfterValidator, Field, create_model
from pydantic.alias_generators import to_snake

from clickhouse_byoc.contract.declared.keys import WITHOUT_KEY
from clickhouse_byoc.contract.pipes.model import MAX_PIPE_NAME_LENGTH, SPEC
from clickhouse_byoc.contract.schemas.parts import Schema
from clickhouse_byoc.infra.config.section import Section, name_validator, pattern_validator

SCALARS = {"string": str, "integer": int, "boolean": bool}
LIMITS = {
    **dict.fromkeys(("minLength", "minItems"), "min_length"),
    **dict.fromkeys(("maxLength", "maxItems", "maxProperties"), "max_length"),
    "minimum": "ge",
    "maximum": "le",
}
EXAMPLES = {
    "source": {"kafka": {"brokers": ["kafka.example.com:9092"], "topics": ["orders"]}},
    "url": "https://example.com/orders",
    "format": "JSONEachRow",
    "brokers": ["kafka.example.com:9092"],
    "topics": ["orders"],
    "host": "db.example.com",
    "database": "shop",
    "tableMappings": [{"sourceTable": "orders", "targetTable": "orders"}],
    **dict.fromkeys(("sourceTable", "targetTable"), "orders"),
    **dict.fromkeys(("name", "sourceField", "destinationField"), "id"),
    "type": "UInt64",
}
"""Messages show these for the required keys."""


def section_from(name: str, schema: Schema, base: type[Section] = Section) -> type[Section]:
    fields: dict[str, Any] = {}
    for key, field in schema["properties"].items():
        if schema is SPEC and key in ("service", *WITHOUT_KEY["Pipe"]):
            continue
        kind = type_from(name + key[0].upper() + key[1:], field)
        about = {"alias": key, "description": field["description"].removesuffix(".")}
        if key in schema.get("required", ()):
            fields[to_snake(key)] = kind, Field(examples=[EXAMPLES[key]], **about)
        elif field.get("default", {}) == {}:
            fields[to_snake(key)] = kind | None, Field(None, **about)
        else:
            default = kind(field["default"]) if "enum" in field else field["default"]
            fields[to_snake(key)] = kind, Field(default, **about)
    return create_model(f"{name}Config", __base__=base, __module__=__name__, **fields)


def type_from(name: str, field: Schema) -> Any:
    kind: Any
    if "enum" in field:
        return StrEnum(name, {each: each for each in field["enum"]})
    if "properties" in field:
        return section_from(name, field)
    if "items" in field:
        kind = tuple[type_from(name, field["items"]), ...]  # type: ignore[misc]
    elif "additionalProperties" in field:
        kind = dict[str, str]
    else:
        kind = SCALARS[field["type"]]
    checks: list[Any] = [Field(**{LIMITS[key]: field[key] for key in field if key in LIMITS})]
    if pattern := field.get("pattern"):
        right = f"Use text that matches {pattern}"
        checks.append(AfterValidator(pattern_validator(pattern, "has a wrong form", right)))
    return Annotated[kind, *checks]


class NamedPipe(Section):
    keeps_text = True

    name: Annotated[str, name_validator(MAX_PIPE_NAME_LENGTH)] = Field(
        description="Name of the pipe, unique in the deployment", examples=["orders"]
    )


if TYPE_CHECKING:
    PipeConfig = NamedPipe
else:
    PipeConfig = section_from("Pipe", SPEC, NamedPipe)
