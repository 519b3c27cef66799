"""Roles of keys, members and invitations, as the API writes them."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Literal
from uuid import UUID

from clickhouse_byoc.server.api.answers import identity as answers
from clickhouse_byoc.server.identity.assigned_roles import AssignedRole
from clickhouse_byoc.server.identity.system_roles import SYSTEM_ROLES


def role_documents(roles: Iterable[AssignedRole]) -> list[answers.AssignedRole]:
    return [
        answers.AssignedRole(
            role_id=each.id,
            role_name=each.name,
            role_type="system" if each.is_system else "custom",
        )
        for each in roles
    ]


def legacy_names(roles: Iterable[AssignedRole]) -> list[str]:
    return [each.legacy_name for each in roles if each.legacy_name]


def person_role(roles: Iterable[AssignedRole]) -> Literal["admin", "developer"] | None:
    """The deprecated `role` of members and invitations: the first that fits."""
    names = legacy_names(roles)
    return "admin" if "admin" in names else "developer" if "developer" in names else None


def wanted_roles(
    organization_id: UUID, role_ids: Sequence[UUID] | None, legacy: Iterable[str] | None
) -> Sequence[UUID] | None:
    """Reads the current or the deprecated field. Returns None if the request has neither."""
    if role_ids is not None or legacy is None:
        return role_ids
    names = set(legacy)
    return [each.id_in(organization_id) for each in SYSTEM_ROLES if each.legacy_name in names]
