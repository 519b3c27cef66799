"""Converts between Pulumi's properties and Terraform's values. Pulumi writes names in camel case,
lists in the plural, and a list of at most one block as an object."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from typing import Any

import msgpack  # type: ignore[import-untyped]

from clickhouse_byoc.local.plugins.provider import UNKNOWN, Failure, InvalidInputsError, Props
from clickhouse_byoc.local.plugins.sdk import SdkProperties, SdkProperty
from clickhouse_byoc.local.plugins.terraform.schema import ValueType

PLURALS = (("", ""), ("s", ""), ("es", ""), ("ies", "y"))


def packed(value: Any) -> dict[str, bytes]:
    """Encodes the value as a field of a request."""
    return {"msgpack": msgpack.packb(value, default=lambda _: msgpack.ExtType(0, b"\0"))}


def unpacked(data: bytes) -> Any:
    return msgpack.unpackb(data, ext_hook=lambda *_: UNKNOWN) if data else None


def with_empty_blocks(type_: ValueType, value: Any) -> Any:
    """Older providers return null for blocks that are absent, and Terraform corrects that."""
    if not type_.is_block or value is None:
        return type_.unset if value is None else value
    if type_.is_sequence:
        return [with_empty_blocks(type_.item, item) for item in value]
    if type_.kind == "object":
        return {name: with_empty_blocks(field, value[name]) for name, field in type_.fields.items()}
    return value


def terraform_name(name: str, names: Iterable[str]) -> str | None:
    known = {each.replace("_", ""): each for each in names}
    plain = name.replace("_", "").lower()
    forms = (plain.removesuffix(many) + one for many, one in PLURALS if plain.endswith(many))
    return next((known[form] for form in forms if form in known), None)


def configuration(type_: ValueType, value: Any, path: str = "") -> Any:
    if value is None:
        return type_.unset
    if value is UNKNOWN:
        return value
    if type_.is_sequence:
        items = value if isinstance(value, list) else [value]
        return [configuration(type_.item, item, path) for item in items]
    if type_.kind == "map":
        return {key: configuration(type_.item, item, path) for key, item in value.items()}
    if type_.kind == "object":
        return object_configuration(type_, value, path)
    if type_.kind == "string":
        return value if isinstance(value, str) else json.dumps(value)
    return json.loads(value) if isinstance(value, str) else value


def object_configuration(type_: ValueType, props: Props, path: str) -> Props:
    config = {name: field.unset for name, field in type_.fields.items()}
    for name, value in props.items():
        own = terraform_name(name, type_.fields)
        if own is None:
            reason = "this version of the Terraform provider has no such argument"
            raise InvalidInputsError(Failure(property=path + name, reason=reason))
        config[own] = configuration(type_.fields[own], value, f"{path}{name}.")
    return config


def properties(wanted: SdkProperties, state: Mapping[str, Any]) -> Props:
    """The outputs that the SDK has, in its shapes."""
    names = {name: terraform_name(name, state) for name in wanted}
    return {name: output(wanted[name], state[own]) for name, own in names.items() if own}


def output(wanted: SdkProperty, value: Any) -> Any:
    if isinstance(value, list):
        items = [output(wanted, item) for item in value]
        return items if wanted.is_list else next(iter(items), None)
    if isinstance(value, dict) and wanted.fields is not None:
        return properties(wanted.fields, value)
    return value
