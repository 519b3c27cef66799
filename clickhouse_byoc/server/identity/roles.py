"""Roles of an organization, with their policies and holders."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any
from uuid import UUID, uuid4, uuid5

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from clickhouse_byoc.server.api.access import OrganizationAccess
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.database.tables.base import now
from clickhouse_byoc.server.database.tables.organization import (
    ActorKind,
    Assignment,
    Key,
    Member,
    Organization,
    Role,
)
from clickhouse_byoc.server.identity.access_change import AccessChange, access_change
from clickhouse_byoc.server.identity.actors import Actor
from clickhouse_byoc.server.identity.assigned_roles import (
    actors_of,
    add_assignment,
    known_roles,
    policies_of_roles,
    stored_policy,
)
from clickhouse_byoc.server.identity.permissions import Permission, Policy
from clickhouse_byoc.server.identity.system_roles import SYSTEM_ROLES, SystemRole, system_role


@dataclass(frozen=True, kw_only=True)
class RoleDescription:
    id: UUID
    organization_id: UUID
    name: str
    is_system: bool
    policies: Sequence[Mapping[str, Any]]
    """The policies in the API's format, each with its id."""
    actors: Sequence[Actor]
    created_at: datetime
    updated_at: datetime


def list_roles(session: Session, organization_id: UUID) -> list[RoleDescription]:
    """Lists system roles first."""
    asked = select(Role).where(Role.organization_id == organization_id).order_by(Role.name)
    return [
        *(describe_system(session, organization_id, each) for each in SYSTEM_ROLES),
        *(describe(session, each) for each in session.scalars(asked)),
    ]


def find_role(session: Session, organization_id: UUID, role_id: UUID) -> RoleDescription:
    if known := system_role(organization_id, role_id):
        return describe_system(session, organization_id, known)
    return describe(session, find_custom_role(session, organization_id, role_id))


def create_role(
    access: OrganizationAccess,
    name: str,
    policies: Sequence[dict[str, Any]],
    actors: Sequence[Actor],
) -> RoleDescription:
    organization_id = access.organization_id
    with access_change(access, Permission.MANAGE) as change:
        refuse_duplicate_name(change.session, organization_id, name)
        change.refuse_beyond([stored_policy(each) for each in policies])
        role = Role(organization_id=organization_id, name=name, policies=with_ids(policies))
        change.session.add(role)
        change.session.flush()
        change_actors(change, role.id, actors)
        change.record(
            "role_create",
            after={"name": name, "policies": role.policies, "actors": list(map(str, actors))},
            targetRoleIds=[role.id],
            targetRoleNames=[name],
        )
        change.session.flush()
        return describe(change.session, role)


def update_role(
    access: OrganizationAccess,
    role_id: UUID,
    *,
    name: str | None = None,
    policies: Sequence[dict[str, Any]] | None = None,
    actors: Sequence[Actor] | None = None,
) -> RoleDescription:
    """None leaves a field unchanged. For a system role, only the actors can change."""
    with access_change(access, Permission.MANAGE) as change:
        session, organization_id = change.session, access.organization_id
        before = find_role(session, organization_id, role_id)
        if name is not None or policies is not None:
            change_definition(change, role_id, name, policies)
        if actors is not None:
            change_actors(change, role_id, actors)
        session.flush()
        after = find_role(session, organization_id, role_id)
        old, new = differences(before, after)
        if new:
            change.record(
                "role_update",
                before=old,
                after=new,
                targetRoleIds=[role_id],
                targetRoleNames=[after.name],
            )
        return after


def delete_role(access: OrganizationAccess, role_id: UUID) -> None:
    with access_change(access, Permission.MANAGE) as change:
        session, organization_id = change.session, access.organization_id
        role = find_custom_role(session, organization_id, role_id)
        before = describe(session, role)
        change.refuse_beyond([stored_policy(each) for each in role.policies])
        session.execute(
            delete(Assignment).where(
                Assignment.organization_id == organization_id, Assignment.role_id == role_id
            )
        )
        refuse_actors_beyond(change, before.actors)  # a role can also forbid
        session.delete(role)
        change.record(
            "role_delete",
            before=activity_values(before),
            targetRoleIds=[role_id],
            targetRoleNames=[role.name],
        )


def change_definition(
    change: AccessChange,
    role_id: UUID,
    name: str | None,
    policies: Sequence[dict[str, Any]] | None,
) -> None:
    session, organization_id = change.session, change.known.organization_id
    role = find_custom_role(session, organization_id, role_id)
    if name is not None and name != role.name:
        refuse_duplicate_name(session, organization_id, name)
        role.name = name
    if policies is not None:
        for each in (role.policies, policies):
            change.refuse_beyond([stored_policy(policy) for policy in each])
        role.policies = with_ids(policies)
        session.flush()
        refuse_actors_beyond(change, actors_of(session, organization_id, role_id))
    role.updated_at = now()


def change_actors(change: AccessChange, role_id: UUID, actors: Sequence[Actor]) -> None:
    session, organization_id = change.session, change.known.organization_id
    before, after = set(actors_of(session, organization_id, role_id)), set(actors)
    for each in after - before:
        refuse_foreign_actor(session, organization_id, each)
    if after - before:
        change.refuse_beyond(policies_of_roles(session, organization_id, [role_id]))
    refuse_actors_beyond(change, before ^ after)
    for each in before - after:
        session.execute(
            delete(Assignment).where(
                Assignment.organization_id == organization_id,
                Assignment.role_id == role_id,
                Assignment.actor_kind == each.kind,
                Assignment.actor_id == each.id,
            )
        )
    for each in after - before:
        add_assignment(session, organization_id, each, role_id)
    session.flush()
    refuse_actors_beyond(change, before ^ after)


def refuse_actors_beyond(change: AccessChange, actors: Sequence[Actor] | set[Actor]) -> None:
    for each in actors:
        change.refuse_actor_beyond(each)


def refuse_foreign_actor(session: Session, organization_id: UUID, actor: Actor) -> None:
    if actor.kind is ActorKind.USER:
        is_known = session.get(Member, (organization_id, actor.id)) is not None
    else:
        key = session.get(Key, actor.id)
        is_known = key is not None and key.organization_id == organization_id
    if not is_known:
        raise ApiError(Problem.BAD_REQUEST, f"actors: The organization does not have {actor}.")


def refuse_duplicate_name(session: Session, organization_id: UUID, name: str) -> None:
    if name.lower() in {
        each.name.lower() for each in known_roles(session, organization_id).values()
    }:
        raise ApiError(Problem.CONFLICT, f"There is already a role {name}.")


def find_custom_role(session: Session, organization_id: UUID, role_id: UUID) -> Role:
    if system_role(organization_id, role_id):
        raise ApiError(Problem.BAD_REQUEST, "System roles cannot be renamed, redefined or deleted.")
    role = session.get(Role, role_id)
    if role is None or role.organization_id != organization_id:
        raise ApiError(Problem.NOT_FOUND, f"There is no role {role_id}.")
    return role


def with_ids(policies: Sequence[dict[str, Any]]) -> list[dict[str, Any]]:
    return [{"id": str(uuid4()), **each} for each in policies]


def describe(session: Session, role: Role) -> RoleDescription:
    return RoleDescription(
        id=role.id,
        organization_id=role.organization_id,
        name=role.name,
        is_system=False,
        policies=role.policies,
        actors=actors_of(session, role.organization_id, role.id),
        created_at=role.created_at,
        updated_at=role.updated_at,
    )


def describe_system(session: Session, organization_id: UUID, role: SystemRole) -> RoleDescription:
    role_id = role.id_in(organization_id)
    created_at = session.get_one(Organization, organization_id).created_at
    return RoleDescription(
        id=role_id,
        organization_id=organization_id,
        name=role.name,
        is_system=True,
        policies=[
            policy_document(each, uuid5(role_id, "policy"))
            for each in role.policies(organization_id)
        ],
        actors=actors_of(session, organization_id, role_id),
        created_at=created_at,
        updated_at=created_at,
    )


def policy_document(policy: Policy, policy_id: UUID) -> dict[str, Any]:
    """Returns the API's format. Of the permissions that are tags, the stronger one counts."""
    tags = [
        each for each in (Permission.SQL_ADMIN, Permission.SQL_READ) if each in policy.permissions
    ]
    return {
        "id": str(policy_id),
        "allowDeny": "ALLOW" if policy.allow else "DENY",
        "permissions": sorted(policy.permissions.difference(tags)),
        "resources": sorted(policy.resources),
        **({"tags": {"roleV2": tags[0]}} if tags else {}),
    }


def activity_values(role: RoleDescription) -> dict[str, Any]:
    return {
        "name": role.name,
        "policies": [{**each, "id": None} for each in role.policies],
        "actors": [str(each) for each in role.actors],
    }


def differences(
    before: RoleDescription, after: RoleDescription
) -> tuple[dict[str, Any], dict[str, Any]]:
    old, new = activity_values(before), activity_values(after)
    names = [name for name in old if old[name] != new[name]]
    return {name: old[name] for name in names}, {name: new[name] for name in names}
