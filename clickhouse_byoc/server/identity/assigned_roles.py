"""Which roles people and keys have, and what the roles permit."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any
from uuid import UUID

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.database.tables.organization import ActorKind, Assignment, Member, Role
from clickhouse_byoc.server.identity.actors import Actor
from clickhouse_byoc.server.identity.permissions import Policy
from clickhouse_byoc.server.identity.system_roles import ADMIN, SYSTEM_ROLES, system_role


@dataclass(frozen=True, kw_only=True)
class AssignedRole:
    id: UUID
    name: str
    is_system: bool
    legacy_name: str | None = None
    """The name in the deprecated fields `role` and `roles`."""


def known_roles(session: Session, organization_id: UUID) -> dict[UUID, AssignedRole]:
    """Returns the organization's system and custom roles."""
    found = {
        each.id_in(organization_id): AssignedRole(
            id=each.id_in(organization_id),
            name=each.name,
            is_system=True,
            legacy_name=each.legacy_name,
        )
        for each in SYSTEM_ROLES
    }
    asked = select(Role).where(Role.organization_id == organization_id)
    return found | {
        each.id: AssignedRole(id=each.id, name=each.name, is_system=False)
        for each in session.scalars(asked)
    }


def roles_by_id(
    session: Session, organization_id: UUID, role_ids: Iterable[UUID]
) -> list[AssignedRole]:
    """Raises ApiError for a role that the organization does not have."""
    known = known_roles(session, organization_id)
    wanted = dict.fromkeys(role_ids)
    if unknown := [each for each in wanted if each not in known]:
        raise ApiError(Problem.BAD_REQUEST, f"assignedRoleIds: There is no role {unknown[0]}.")
    return [known[each] for each in wanted]


def roles_by_actor(
    session: Session, organization_id: UUID, kind: ActorKind, actor_id: UUID | None = None
) -> Mapping[UUID, Sequence[AssignedRole]]:
    """Returns the roles of one person or key, or of all. Actors without any get an empty list."""
    known = known_roles(session, organization_id)
    asked = select(Assignment).where(
        Assignment.organization_id == organization_id, Assignment.actor_kind == kind
    )
    if actor_id is not None:
        asked = asked.where(Assignment.actor_id == actor_id)
    found: defaultdict[UUID, list[AssignedRole]] = defaultdict(list)
    for each in session.scalars(asked):
        if each.role_id in known:
            found[each.actor_id].append(known[each.role_id])
    for roles in found.values():
        roles.sort(key=lambda role: role.name)
    return found


def actors_of(session: Session, organization_id: UUID, role_id: UUID) -> list[Actor]:
    asked = select(Assignment).where(
        Assignment.organization_id == organization_id, Assignment.role_id == role_id
    )
    actors = [
        Actor(kind=ActorKind(each.actor_kind), id=each.actor_id) for each in session.scalars(asked)
    ]
    return sorted(actors, key=str)


def assign(session: Session, organization_id: UUID, actor: Actor, role_ids: Iterable[UUID]) -> None:
    """Replaces the roles of a person or key."""
    session.execute(
        delete(Assignment).where(
            Assignment.organization_id == organization_id,
            Assignment.actor_kind == actor.kind,
            Assignment.actor_id == actor.id,
        )
    )
    for role_id in dict.fromkeys(role_ids):
        add_assignment(session, organization_id, actor, role_id)


def add_assignment(session: Session, organization_id: UUID, actor: Actor, role_id: UUID) -> None:
    session.add(
        Assignment(
            organization_id=organization_id,
            role_id=role_id,
            actor_kind=actor.kind,
            actor_id=actor.id,
        )
    )


def has_administrator(session: Session, organization_id: UUID) -> bool:
    """Whether a person still has the role Admin. Keys can get lost, so they do not count."""
    asked = (
        select(Assignment.actor_id)
        .join(
            Member,
            (Member.person_id == Assignment.actor_id)
            & (Member.organization_id == Assignment.organization_id),
        )
        .where(
            Assignment.organization_id == organization_id,
            Assignment.role_id == ADMIN.id_in(organization_id),
            Assignment.actor_kind == ActorKind.USER,
        )
    )
    return session.scalars(asked).first() is not None


def policies_of_actor(session: Session, organization_id: UUID, actor: Actor) -> tuple[Policy, ...]:
    asked = select(Assignment.role_id).where(
        Assignment.organization_id == organization_id,
        Assignment.actor_kind == actor.kind,
        Assignment.actor_id == actor.id,
    )
    return policies_of_roles(session, organization_id, session.scalars(asked).all())


def policies_of_roles(
    session: Session, organization_id: UUID, role_ids: Iterable[UUID]
) -> tuple[Policy, ...]:
    policies: list[Policy] = []
    custom: list[UUID] = []
    for role_id in role_ids:
        role = system_role(organization_id, role_id)
        if role is None:
            custom.append(role_id)
        else:
            policies += role.policies(organization_id)
    if custom:
        asked = select(Role).where(Role.organization_id == organization_id, Role.id.in_(custom))
        for found in session.scalars(asked):
            policies += map(stored_policy, found.policies)
    return tuple(policies)


def stored_policy(row: Mapping[str, Any]) -> Policy:
    """Parses a policy in the API's format, which is also how it is stored."""
    sql_role = (row.get("tags") or {}).get("roleV2")
    return Policy(
        allow=row["allowDeny"] == "ALLOW",
        permissions=frozenset(row["permissions"]) | ({sql_role} if sql_role else set()),
        resources=frozenset(row["resources"]),
    )
