"""Roles and permissions in the words that people read."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from clickhouse_byoc.server.identity import system_roles
from clickhouse_byoc.server.identity.permissions import Permission

SYSTEM_ROLES = {
    system_roles.ADMIN.name: "Does everything, including members, API keys and infrastructure.",
    system_roles.DEVELOPER.name: "Creates, changes and deletes services, and runs any SQL.",
    system_roles.MEMBER.name: "Sees services, backups and costs. Changes nothing and runs no SQL.",
    system_roles.QUERY_ENDPOINTS.name: "For keys that only query the services that list them.",
}
PERMISSIONS = {
    Permission.VIEW: "View the organization",
    Permission.MANAGE: "Manage the organization",
    Permission.CREATE_SERVICE: "Create services",
    Permission.VIEW_SERVICE: "View services",
    Permission.MANAGE_SERVICE: "Manage services",
    Permission.DELETE_SERVICE: "Delete services",
    Permission.MANAGE_SCALING: "Manage scaling",
    Permission.MANAGE_PIPES: "Manage pipes",
    Permission.SQL_READ: "Read with SQL",
    Permission.SQL_ADMIN: "Run any SQL",
}
"""Labels for the permissions whose own names are unclear."""
MAX_NAMED = 4


def role_summary(role: Mapping[str, Any]) -> str:
    """Summarizes the role in one line."""
    if role["type"] != "custom" and role["name"] in SYSTEM_ROLES:
        return SYSTEM_ROLES[role["name"]]
    parts = (
        f"{word}: {shortened(texts)}."
        for word, effect in (("Allows", "ALLOW"), ("Denies", "DENY"))
        if (texts := permission_texts(p for p in role["policies"] if p["allowDeny"] == effect))
    )
    return " ".join(parts) or "Allows nothing."


def permission_texts(policies: Iterable[Mapping[str, Any]]) -> list[str]:
    named = {
        name for each in policies for name in (*each["permissions"], *each.get("tags", {}).values())
        if isinstance(name, str)
    }  # fmt: skip
    return [permission_text(each) for each in Permission if each in named]


def permission_text(permission: Permission) -> str:
    words = permission.rpartition(":")[2].replace("-", " ").capitalize().replace(" api ", " API ")
    return PERMISSIONS.get(permission, words)


def shortened(texts: list[str]) -> str:
    more = f" and {len(texts) - MAX_NAMED} more" if len(texts) > MAX_NAMED else ""
    return ", ".join(each[0].lower() + each[1:] for each in texts[:MAX_NAMED]) + more


def describe_roles(roles: Iterable[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Roles of the API, each with its `summary`, and the `texts` of each policy."""
    return [
        {
            **role,
            "summary": role_summary(role),
            "policies": [each | {"texts": permission_texts([each])} for each in role["policies"]],
        }
        for role in roles
    ]
