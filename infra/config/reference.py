"""Generates the configuration reference from the models: JSON schema and Markdown table."""

from collections.abc import Iterable, Iterator, Mapping
from datetime import date
from enum import Enum
from ipaddress import IPv4Network
from typing import Any, NamedTuple, get_args, get_origin

from pydantic import BaseModel
from pydantic.fields import FieldInfo

from clickhouse_byoc.infra.config.clouds import CLOUDS, COUNTERPARTS
from clickhouse_byoc.infra.config.document import NAMESPACE
from clickhouse_byoc.infra.config.minor_versions import MinorVersion
from clickhouse_byoc.infra.config.section import Secret, Section
from clickhouse_byoc.infra.config.spelling import meant_kind
from clickhouse_byoc.infra.config.stack import Cloud

TYPE_NAMES = {
    str: "text",
    int: "number",
    date: "date",
    bool: "true or false",
    IPv4Network: "network",
    Secret: "secret",
}


EVERY = "all"
MODEL_CHOICE = f"{NAMESPACE}cloud"
"""The key that decides which model applies, so its default is that of the first one."""


class Row(NamedTuple):
    key: str
    type: str
    default: str
    description: str
    cloud: str = EVERY


def json_schema() -> dict[str, Any]:
    """JSON schema of a whole stack file, for editors and external checks."""
    definitions: dict[str, Any] = {}
    stacks = [_stack_schema(cloud, definitions) for cloud in CLOUDS]
    return {
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "title": "Stack of a ClickHouse BYOC deployment",
        "type": "object",
        "required": ["config"],
        "properties": {"config": {"type": "object", "anyOf": stacks}},
        "$defs": definitions,
    }


def _stack_schema(cloud: Cloud, definitions: dict[str, Any]) -> dict[str, Any]:
    """Adds the definitions of one cloud, whose names begin with it."""
    reference = f"#/$defs/{cloud.value}.{{model}}"
    document = CLOUDS[cloud].model.model_json_schema(by_alias=True, ref_template=reference)
    for name, definition in document.pop("$defs", {}).items():
        definitions[f"{cloud.value}.{name}"] = definition
    properties = {f"{NAMESPACE}{key}": value for key, value in document["properties"].items()}
    properties[MODEL_CHOICE] = {"type": "string", "enum": [cloud.value]}
    chosen = [] if cloud is Cloud.AWS else [MODEL_CHOICE]
    return {
        "title": CLOUDS[cloud].title,
        "type": "object",
        "properties": properties,
        "required": [*chosen, *(f"{NAMESPACE}{key}" for key in document["required"])],
        "patternProperties": {"^(?!byoc:)": {}},
        "additionalProperties": False,
    }


def markdown() -> str:
    """A table of all keys, in the order of the models."""
    return table(rows())


def table(keys: Iterable[Row]) -> str:
    lines = ["| key | cloud | type | default | meaning |", "|---|---|---|---|---|"]
    lines += [
        f"| `{row.key}` | {row.cloud} | {row.type} | {row.default} | {row.description} |"
        for row in keys
    ]
    return "\n".join(lines) + "\n"


def rows() -> Iterator[Row]:
    """Keys of the same section are grouped. A key that differs has a row for each cloud."""
    same = {key: row[Cloud.AWS] for row in COUNTERPARTS for key in row.values()}
    by_section: dict[str, list[Row]] = {}
    for named in CLOUDS.values():
        for field in named.model.model_fields.values():
            section = by_section.setdefault(same.get(str(field.alias), str(field.alias)), [])
            found = _rows(f"{NAMESPACE}{field.alias}", field)
            section += [row._replace(cloud=named.title) for row in found]
    for section in by_section.values():
        yield from _merge_rows(section)


def _merge_rows(section: list[Row]) -> Iterator[Row]:
    """Merges the rows of clouds that agree, at the position of the first."""
    same: dict[Row, list[Row]] = {}
    for row in section:
        same.setdefault(row._replace(cloud=EVERY, **_ignored_columns(row)), []).append(row)
    for rows in same.values():
        named = ", ".join(row.cloud for row in rows)
        yield rows[0]._replace(cloud=EVERY if len(rows) == len(CLOUDS) else named)


def _ignored_columns(row: Row) -> dict[str, str]:
    return {"default": ""} if row.key == MODEL_CHOICE else {}


def _rows(key: str, field: FieldInfo) -> Iterator[Row]:
    section = _section(field.annotation)
    if section is None:
        yield Row(key, _type_name(field.annotation), _default(field), _cell(field.description))
        return
    is_list = _is_list(field.annotation)
    if is_list:
        default = "none" if not field.is_required() and not field.default else _default(field)
        yield Row(key, "list", default, _cell(field.description))
    for inner in section.model_fields.values():
        yield from _rows(f"{key}[].{inner.alias}" if is_list else f"{key}.{inner.alias}", inner)


def _section(annotation: Any) -> type[Section] | None:
    if isinstance(annotation, type) and issubclass(annotation, Section):
        return annotation
    return next(filter(None, map(_section, get_args(annotation))), None)


def _is_list(annotation: Any) -> bool:
    return get_origin(meant_kind(annotation)) is tuple


def _type_name(annotation: Any) -> str:
    if isinstance(annotation, type) and issubclass(annotation, Enum):
        members = ", ".join(f"`{member.value}`" for member in annotation)
        return f"{members} or newer" if issubclass(annotation, MinorVersion) else members
    if annotation in TYPE_NAMES:
        return TYPE_NAMES[annotation]
    origin, arguments = getattr(annotation, "__origin__", None), get_args(annotation)
    if origin is dict:
        return "mapping of text"
    inner = [a for a in arguments if a not in (type(None), Ellipsis)]
    name = _type_name(inner[0])
    return f"list of {name}" if origin is tuple else name


def _default(field: FieldInfo) -> str:
    if field.is_required():
        return "required"
    return _format_value(field.default)


def _format_value(value: Any) -> str:
    if value is None or value in ((), {}):
        return "none"
    if isinstance(value, Enum):
        return f"`{value.value}`"
    if isinstance(value, bool):
        return f"`{str(value).lower()}`"
    if isinstance(value, tuple):
        return ", ".join(map(_format_value, value))
    if isinstance(value, BaseModel):
        return f"`{getattr(value, 'name', type(value).__name__)}`"
    if isinstance(value, Mapping):
        return ", ".join(f"`{key}`" for key in value)
    return f"`{value}`"


def _cell(text: str | None) -> str:
    return (text or "").replace("|", "\\|").replace("<", "&lt;")
