"""Permissions of the API, and whether policies grant one on a resource."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import dataclass
from enum import StrEnum
from uuid import UUID


class Permission(StrEnum):
    VIEW = "control-plane:organization:view"
    MANAGE = "control-plane:organization:manage"
    CREATE_SERVICE = "control-plane:organization:create-service"
    VIEW_ACTIVITIES = "control-plane:organization:view-activities"
    VIEW_BILLING = "control-plane:organization:view-billing"
    MANAGE_BILLING = "control-plane:organization:manage-billing"
    CREATE_KEYS = "control-plane:organization:create-api-keys"
    DELETE_KEYS = "control-plane:organization:delete-api-keys"
    VIEW_KEYS = "control-plane:organization:view-api-keys"
    REQUEST_ACCESS = "control-plane:organization:request-access"
    """Time-limited access to a cluster. ClickHouse Cloud does not have this permission."""
    VIEW_SERVICE = "control-plane:service:view"
    MANAGE_SERVICE = "control-plane:service:manage"
    DELETE_SERVICE = "control-plane:service:delete"
    MANAGE_SCALING = "control-plane:service:manage-scaling-config"
    VIEW_BACKUPS = "control-plane:service:view-backups"
    MANAGE_BACKUPS = "control-plane:service:manage-backups"
    VIEW_SNAPSHOTS = "control-plane:service:view-snapshots"
    MANAGE_SNAPSHOTS = "control-plane:service:manage-snapshots"
    VIEW_PRIVATE_ENDPOINTS = "control-plane:service:view-private-endpoints"
    MANAGE_PRIVATE_ENDPOINTS = "control-plane:service:manage-private-endpoints"
    VIEW_QUERY_ENDPOINTS = "control-plane:service:view-query-api-endpoints"
    MANAGE_QUERY_ENDPOINTS = "control-plane:service:manage-query-api-endpoints"
    MANAGE_PIPES = "control-plane:service:manage-clickpipes"
    SQL_READ = "sql-console-readonly"
    SQL_ADMIN = "sql-console-admin"
    """Queries without a database password. The API writes these two as a tag of a policy."""

    @property
    def is_of_services(self) -> bool:
        return not self.value.startswith("control-plane:organization:")

    @property
    def is_tag(self) -> bool:
        return self in (Permission.SQL_READ, Permission.SQL_ADMIN)


IMPLIED_PERMISSIONS: dict[str, tuple[Permission, ...]] = {
    Permission.MANAGE: (
        Permission.VIEW,
        Permission.VIEW_ACTIVITIES,
        Permission.VIEW_KEYS,
        Permission.REQUEST_ACCESS,
    ),
    Permission.MANAGE_SERVICE: (
        Permission.VIEW_SERVICE,
        Permission.VIEW_BACKUPS,
        Permission.VIEW_SNAPSHOTS,
        Permission.VIEW_PRIVATE_ENDPOINTS,
        Permission.VIEW_QUERY_ENDPOINTS,
    ),
    Permission.MANAGE_BACKUPS: (Permission.VIEW_BACKUPS,),
    Permission.MANAGE_SNAPSHOTS: (Permission.VIEW_SNAPSHOTS,),
    Permission.MANAGE_PRIVATE_ENDPOINTS: (Permission.VIEW_PRIVATE_ENDPOINTS,),
    Permission.MANAGE_QUERY_ENDPOINTS: (Permission.VIEW_QUERY_ENDPOINTS,),
    Permission.CREATE_KEYS: (Permission.VIEW_KEYS, Permission.DELETE_KEYS),
    Permission.DELETE_KEYS: (Permission.VIEW_KEYS,),
    Permission.REQUEST_ACCESS: (Permission.VIEW,),
    Permission.MANAGE_BILLING: (Permission.VIEW_BILLING,),
    Permission.SQL_ADMIN: (Permission.SQL_READ,),
}
"""Permissions that a granted one implies. A denial affects only the permission itself."""

DATA_PERMISSIONS = (
    Permission.VIEW_SERVICE,
    Permission.MANAGE_SERVICE,
    Permission.SQL_READ,
    Permission.SQL_ADMIN,
    Permission.MANAGE_QUERY_ENDPOINTS,
)
"""Permissions on a service that lead to its data."""

SERVICE = "instance/"
ANY_SERVICE = "instance/*"
UNNAMED_SERVICE = UUID(int=0)
"""Stands for every service that no policy names."""


@dataclass(frozen=True, kw_only=True)
class Policy:
    allow: bool
    permissions: frozenset[str] = frozenset()
    resources: frozenset[str] = frozenset()
    limit: tuple[Policy, ...] | None = None
    """Makes this a denial of all that those policies do not grant. A key has its creator's here."""

    def applies(self, permission: Permission, resources: frozenset[str]) -> bool:
        if self.limit is not None:
            return not grants(self.limit, permission, resources)
        return self.names(permission) and not self.resources.isdisjoint(resources)

    def names(self, permission: Permission) -> bool:
        if permission in self.permissions:
            return True
        return self.allow and any(
            permission in IMPLIED_PERMISSIONS.get(each, ()) for each in self.permissions
        )


def organization_resource(organization_id: UUID) -> str:
    return f"organization/{organization_id}"


def service_resource(service_id: UUID) -> str:
    return f"{SERVICE}{service_id}"


def is_granted(
    policies: Iterable[Policy],
    permission: Permission,
    organization_id: UUID,
    service_id: UUID | None = None,
) -> bool:
    """A denial overrides every grant. A policy for the organization covers all its services."""
    resources = {organization_resource(organization_id)}
    if service_id is not None:
        resources |= {service_resource(service_id), ANY_SERVICE}
    return grants(policies, permission, frozenset(resources))


def grants(policies: Iterable[Policy], permission: Permission, resources: frozenset[str]) -> bool:
    applying = [each for each in policies if each.applies(permission, resources)]
    return bool(applying) and all(each.allow for each in applying)


def named_services(policies: Iterable[Policy]) -> set[UUID]:
    return {
        UUID(resource.removeprefix(SERVICE))
        for policy in policies
        for each in policy.limit or (policy,)
        for resource in each.resources
        if resource.startswith(SERVICE) and resource != ANY_SERVICE
    }


def first_gained(
    policies: Collection[Policy], organization_id: UUID, *, original: UUID, copy: UUID
) -> Permission | None:
    """Returns a permission on the data of a service that the policies grant only through another
    service with the same data."""
    gained = (
        each
        for each in DATA_PERMISSIONS
        if is_granted(policies, each, organization_id, copy)
        and not is_granted(policies, each, organization_id, original)
    )
    return next(gained, None)


def first_beyond(
    own: Collection[Policy], others: Collection[Policy], organization_id: UUID
) -> Permission | None:
    """A permission that the other policies grant on anything where one's own do not."""
    named = named_services((*own, *others))
    for permission in Permission:
        services = (None, UNNAMED_SERVICE, *named) if permission.is_of_services else (None,)
        for service_id in services:
            if is_granted(others, permission, organization_id, service_id) and not is_granted(
                own, permission, organization_id, service_id
            ):
                return permission
    return None
