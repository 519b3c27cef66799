"""Azure's role-based access control."""

from __future__ import annotations

import json
import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path

from clickhouse_byoc.local.azure.conditions import Facts, matches, parse_condition
from clickhouse_byoc.local.azure.documents import AzureError, Document, at, is_within, parse
from clickhouse_byoc.local.azure.store import Entry, Store, Use

ASSIGNMENTS = "Microsoft.Authorization/roleAssignments"
DEFINITIONS = "Microsoft.Authorization/roleDefinitions"
OWNER_ROLE = "8e3af657-a8ff-443c-a75c-2fe8c4bcb635"


@dataclass(frozen=True, kw_only=True)
class Right:
    action: str
    scope: str
    is_data_action: bool = False
    sub_operation: str = ""
    attributes: Mapping[str, str] = field(default_factory=dict)


@cache
def built_in_roles() -> dict[str, Document]:
    """Returns the properties of each role, keyed by its GUID."""
    roles = json.loads(Path(__file__).with_name("roles.json").read_text())["roles"]
    common = {"type": "BuiltInRole", "assignableScopes": ["/"]}
    return {guid: role | common for guid, role in roles.items()}


def find_role(store: Store, id_: str) -> Document | None:
    guid = parse(id_).name.lower()
    if guid in built_in_roles():
        return built_in_roles()[guid]
    custom = store.named(DEFINITIONS, guid)
    return custom.properties if custom else None


def assignments_of(store: Store, principal: str) -> Iterator[Entry]:
    """Yields the assignments in effect, including those inherited through groups."""
    ids = {principal.lower(), *(group.lower() for group in groups_of(store, principal))}
    for each in store.of_type(ASSIGNMENTS):
        if each.properties["principalId"].lower() in ids and each.effective_at <= time.monotonic():
            yield each


def groups_of(store: Store, principal: str) -> list[str]:
    return [group for group, members in store.settings.groups.items() if principal in members]


def permissions_at(store: Store, principal: str, scope: str) -> Iterator[Document]:
    """Each block of a role, with the condition of its assignment."""
    for each in assignments_of(store, principal):
        if is_within(scope, each.path.parent):
            role = find_role(store, each.properties["roleDefinitionId"])
            keys = ("condition", "conditionVersion")
            condition = {key: each.properties[key] for key in keys if each.properties.get(key)}
            yield from (block | condition for block in at(role, "permissions", ()))


def has_right(store: Store, principal: str, right: Right) -> bool:
    keys = ("dataActions", "notDataActions") if right.is_data_action else ("actions", "notActions")
    attributes = {name.lower(): value for name, value in right.attributes.items()}
    facts = Facts(action=right.action, sub_operation=right.sub_operation, attributes=attributes)
    for block in permissions_at(store, principal, right.scope):
        granted, excluded = (
            any(matches(right.action, pattern) for pattern in block.get(key) or ()) for key in keys
        )
        condition = block.get("condition")
        if granted and not excluded and (not condition or parse_condition(condition)(facts)):
            return True
    return False


def allows(store: Store, principal: str, right: Right) -> bool:
    """Records the answer."""
    allowed = has_right(store, principal, right)
    use = Use(
        principal=principal,
        action=right.action,
        is_data_action=right.is_data_action,
        scope=right.scope,
        allowed=allowed,
    )
    store.journal[use] = None
    return allowed or not store.settings.enforcing


def authorize(
    store: Store, principal: str, right: Right, code: str = "AuthorizationFailed", status: int = 403
) -> None:
    if not allows(store, principal, right):
        raise AzureError(
            status,
            code,
            f"The client with object id '{principal}' does not have authorization to perform "
            f"action '{right.action}' over scope '{right.scope}' or the scope is invalid.",
        )
