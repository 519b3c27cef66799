"""The tables of docs/objects.md, from the schemas that the API server enforces."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from clickhouse_byoc.contract.crds import crd_documents

Schema = dict[str, Any]
FIXED = "self == oldSelf"
"""The rule of a field that cannot be changed."""


def warehouse_fields() -> str:
    return fields_of("Warehouse")


def service_fields() -> str:
    return fields_of("Service")


def backup_fields() -> str:
    return fields_of("Backup")


def pipe_fields() -> str:
    return fields_of("Pipe")


def access_request_fields() -> str:
    return fields_of("AccessRequest")


def access_policy_fields() -> str:
    return fields_of("AccessPolicy")


def fields_of(kind: str) -> str:
    [names, root] = next(
        (crd["spec"]["names"], crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"])
        for crd in crd_documents()
        if crd["spec"]["names"]["kind"] == kind
    )
    short = names["shortNames"][0]
    parts = [f"In `kubectl`: `{names['plural']}`, or `{short}`.\n"]
    for section in ("spec", "status"):
        schema = root["properties"].get(section)
        if schema is None:
            continue
        parts.append(f"### `{section}` of a {kind}\n\n{table(schema, section)}")
    rules = dict.fromkeys(messages(root))
    if is_fixed(root["properties"]["spec"]):
        rules["spec is fixed at creation"] = None
    if rules:
        parts.append("### Rules\n\nThe API server refuses an object that breaks one of these:\n")
        parts.append("\n".join(f"- {cell(rule)}" for rule in rules) + "\n")
    return "\n".join(parts)


def table(schema: Schema, section: str) -> str:
    has_defaults = section == "spec"
    head = ("field", "type", "default", "meaning") if has_defaults else ("field", "type", "meaning")
    lines = [row(*head), "|---" * len(head) + "|"]
    for path, field, required in fields(schema):
        meaning = cell(field.get("description", ""))
        if is_fixed(field):
            meaning += " Fixed at creation."
        default = [default_of(field, required=required)] if has_defaults else []
        lines.append(row(f"`{path}`", type_of(field), *default, meaning))
    return "\n".join(lines) + "\n"


def row(*cells: str) -> str:
    return f"| {' | '.join(cells)} |"


def fields(schema: Schema, prefix: str = "") -> Iterator[tuple[str, Schema, bool]]:
    """Each field with its path and whether it is required, the fields of records included."""
    required = schema.get("required", ())
    for name, field in schema["properties"].items():
        path = f"{prefix}{name}"
        yield path, field, name in required
        if "properties" in field:
            yield from fields(field, f"{path}.")
        elif "properties" in field.get("items", {}):
            yield from fields(field["items"], f"{path}[].")


def type_of(field: Schema) -> str:
    if "enum" in field:
        return ", ".join(f"`{value}`" for value in field["enum"])
    if field["type"] == "array":
        items = field["items"]
        return "list" if "properties" in items else f"list of {type_of(items)}"
    if field["type"] == "integer":
        return bounds(field)
    if field.get("format") == "date-time":
        return "time"
    return {"string": "text", "boolean": "true or false", "object": "object"}[field["type"]]


def bounds(field: Schema) -> str:
    least, most = field.get("minimum"), field.get("maximum")
    if most is None:
        return "number"
    step = f", a multiple of {field['multipleOf']}" if "multipleOf" in field else ""
    return f"{least} to {most}{step}"


def default_of(field: Schema, *, required: bool) -> str:
    if required:
        return "required"
    default = field.get("default")
    if default is None or default in ({}, ""):
        return ""
    return f"`{str(default).lower() if isinstance(default, bool) else default}`"


def is_fixed(field: Schema) -> bool:
    return any(rule["rule"] == FIXED for rule in field.get("x-kubernetes-validations", ()))


def messages(schema: Schema) -> Iterator[str]:
    """What the API server answers, except for single fields that are fixed."""
    for rule in schema.get("x-kubernetes-validations", ()):
        if rule["rule"] != FIXED:
            yield rule["message"]
    for field in schema.get("properties", {}).values():
        yield from messages(field)
    if "items" in schema:
        yield from messages(schema["items"])


def cell(text: str) -> str:
    return text.replace("|", "\\|").replace("<", "&lt;")
