"""What the API server notes about who set which field (`metadata.managedFields`)."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from clickhouse_byoc.local.plugins.provider import Props

Fields = Mapping[str, Any]
"""A `fieldsV1` tree: `f:name` is a field, `k:{...}` a list item by its keys."""


CLIENT_SIDE = frozenset(
    {"kubectl", "before-first-apply", "pulumi-kubernetes", "pulumi-resource-kubernetes"}
)
"""Managers whose fields pass to the program: client-side tools, and the plugin itself when it
creates an object, which is not an apply."""


def transfer_ownership(object_: Props, manager: str) -> list[Mapping[str, Any]] | None:
    """Returns the entries with client-side managers' fields moved to `manager`, or None if they own
    nothing.

    If ownership were shared instead, a field removed from the program would stay in the object.
    """
    entries = [entry for entry in _entries(object_) if "subresource" not in entry]
    theirs = [entry for entry in entries if is_client_side(entry)]
    if not theirs:
        return None
    ours = [entry for entry in entries if is_apply_of(entry, manager)]
    merged: dict[str, Any] = {}
    for entry in (*ours, *theirs):
        _merge(merged, entry.get("fieldsV1") or {})
    taken = {
        **(ours or theirs)[0],
        "manager": manager,
        "operation": "Apply",
        "fieldsV1": merged,
    }
    gone = [*ours, *theirs]
    return [*(entry for entry in _entries(object_) if entry not in gone), taken]


def is_client_side(entry: Mapping[str, Any]) -> bool:
    kubectl_apply = entry.get("manager") == "kubectl" and entry.get("operation") == "Apply"
    return kubectl_apply or (
        entry.get("operation") == "Update" and entry.get("manager") in CLIENT_SIDE
    )


def is_apply_of(entry: Mapping[str, Any], manager: str) -> bool:
    return entry.get("manager") == manager and entry.get("operation") == "Apply"


def fields_of_others(object_: Props, manager: str) -> Fields:
    merged: dict[str, Any] = {}
    for entry in _entries(object_):
        if entry.get("manager") != manager and not is_client_side(entry):
            _merge(merged, entry.get("fieldsV1") or {})
    return merged


def fields_of(object_: Props, manager: str) -> Fields:
    merged: dict[str, Any] = {}
    for entry in _entries(object_):
        if entry.get("manager") == manager or is_client_side(entry):
            _merge(merged, entry.get("fieldsV1") or {})
    return merged


def has(fields: Fields, path: Sequence[str]) -> bool:
    for name in path:
        if f"f:{name}" not in fields:
            return False
        fields = fields[f"f:{name}"]
    return True


def _entries(object_: Props) -> list[Mapping[str, Any]]:
    return list((object_.get("metadata") or {}).get("managedFields") or [])


def _merge(into: dict[str, Any], fields: Fields) -> None:
    for key, inner in fields.items():
        _merge(into.setdefault(key, {}), inner if isinstance(inner, Mapping) else {})
