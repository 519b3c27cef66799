"""Roles, pools and providers stay for a while after their deletion, and so do their ids."""

from __future__ import annotations

from typing import Any

from clickhouse_byoc.local.gcp.call import Call
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import ApiError, invalid
from clickhouse_byoc.local.gcp.store import Entry


def require_entry(call: Call) -> Entry:
    entry = call.entry()
    if entry is None:
        raise ApiError(404, f"The resource {call.resource} was not found.")
    return entry


def apply_update_mask(call: Call, old: Document, fields: frozenset[str]) -> Document:
    """Returns the old document with the fields of the update mask taken from the body."""
    names = call.query.get("updateMask", ",".join(call.body)).split(",")
    names = [camel(name.partition(".")[0]) for name in names if name]
    if unknown := set(names) - fields:
        raise invalid(f"Invalid update mask: {sorted(unknown)}.", "badRequest")
    changed: dict[str, Any] = {name: call.body.get(name) for name in names}
    new = {**old, **changed}
    return {name: value for name, value in new.items() if value is not None}


def camel(name: str) -> str:
    first, *rest = name.split("_")
    return first + "".join(word.capitalize() for word in rest)
