"""Nested properties: what the cloud fills in, and what only the cloud sets."""

from __future__ import annotations

from typing import Any

from clickhouse_byoc.local.plugins.schema import Schema
from clickhouse_byoc.local.plugins.values import UNKNOWN


def with_unknown_fields(schema: Schema, value: Any, old: Any) -> Any:
    """Adds the fields that the cloud fills in: their current values, or unknown if it has not
    yet."""
    if isinstance(value, list):
        olds = old if isinstance(old, list) and len(old) == len(value) else [None] * len(value)
        return [with_unknown_fields(schema, *pair) for pair in zip(value, olds, strict=True)]
    if not isinstance(value, dict):
        return value
    old = old if isinstance(old, dict) else {}
    planned = dict(value)
    for name, known in schema.items():
        if name in value:
            if known.fields:
                planned[name] = with_unknown_fields(known.fields, value[name], old.get(name))
        elif known.read_only or known.computed:
            planned[name] = old.get(name, UNKNOWN)
    return planned


def without_computed(fields: Schema | None, value: Any) -> Any:
    """Removes the fields that only the cloud sets."""
    if fields is None:
        return value
    if isinstance(value, list):
        return [without_computed(fields, item) for item in value]
    if not isinstance(value, dict):
        return value
    return {
        name: without_computed(fields[name].fields, item)
        for name, item in value.items()
        if name in fields and not fields[name].read_only and item not in (None, "", [])
    }
