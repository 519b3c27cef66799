"""Roles that every organization has. They cannot be changed."""

from __future__ import annotations

from dataclasses import dataclass
from uuid import UUID, uuid5

from clickhouse_byoc.server.identity.permissions import (
    ANY_SERVICE,
    Permission,
    Policy,
    organization_resource,
)


@dataclass(frozen=True, kw_only=True)
class SystemRole:
    name: str
    legacy_name: str | None
    """The name in the deprecated field `roles` of keys and members."""
    permissions: frozenset[Permission]

    def id_in(self, organization_id: UUID) -> UUID:
        return uuid5(organization_id, self.name)

    def policies(self, organization_id: UUID) -> tuple[Policy, ...]:
        resources = frozenset((organization_resource(organization_id), ANY_SERVICE))
        return (Policy(allow=True, permissions=frozenset(self.permissions), resources=resources),)


OF_SERVICES = frozenset(each for each in Permission if each.is_of_services)

ADMIN = SystemRole(name="Admin", legacy_name="admin", permissions=frozenset(Permission))
DEVELOPER = SystemRole(
    name="Developer",
    legacy_name="developer",
    permissions=OF_SERVICES
    | {Permission.VIEW, Permission.CREATE_SERVICE, Permission.REQUEST_ACCESS},
)
MEMBER = SystemRole(
    name="Member",
    legacy_name=None,
    permissions=frozenset((Permission.VIEW, Permission.VIEW_SERVICE, Permission.VIEW_BACKUPS)),
)
QUERY_ENDPOINTS = SystemRole(
    name="Query endpoints", legacy_name="query_endpoints", permissions=frozenset()
)
"""A role for keys that only send queries. Each service lists the keys that it allows."""

SYSTEM_ROLES = (ADMIN, DEVELOPER, MEMBER, QUERY_ENDPOINTS)


def system_role(organization_id: UUID, role_id: UUID) -> SystemRole | None:
    found = (each for each in SYSTEM_ROLES if each.id_in(organization_id) == role_id)
    return next(found, None)
