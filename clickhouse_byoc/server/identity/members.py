"""Members of an organization and their roles."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from clickhouse_byoc.server.api.access import OrganizationAccess
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.database.tables.organization import ActorKind, Key, Member, Person
from clickhouse_byoc.server.identity.access_change import access_change
from clickhouse_byoc.server.identity.actors import Actor
from clickhouse_byoc.server.identity.assigned_roles import (
    AssignedRole,
    assign,
    policies_of_roles,
    roles_by_actor,
    roles_by_id,
)
from clickhouse_byoc.server.identity.creators import KeyLimit, key_limits
from clickhouse_byoc.server.identity.permissions import Permission


@dataclass(frozen=True, kw_only=True)
class MemberWithRoles:
    member: Member
    person: Person
    roles: Sequence[AssignedRole]


def list_members(session: Session, organization_id: UUID) -> list[MemberWithRoles]:
    """Returns the members in the order in which they joined."""
    roles = roles_by_actor(session, organization_id, ActorKind.USER)
    asked = (
        select(Member, Person)
        .join(Person, Person.id == Member.person_id)
        .where(Member.organization_id == organization_id)
        .order_by(Member.joined_at, Person.email)
    )
    return [
        MemberWithRoles(member=member, person=person, roles=roles[person.id])
        for member, person in session.execute(asked)
    ]


def find_member(session: Session, organization_id: UUID, person_id: UUID) -> MemberWithRoles:
    member = session.get(Member, (organization_id, person_id))
    if member is None:
        raise ApiError(Problem.NOT_FOUND, f"There is no member {person_id}.")
    return MemberWithRoles(
        member=member,
        person=session.get_one(Person, person_id),
        roles=roles_by_actor(session, organization_id, ActorKind.USER, person_id)[person_id],
    )


def change_member_roles(
    access: OrganizationAccess, person_id: UUID, role_ids: Sequence[UUID]
) -> MemberWithRoles:
    with access_change(access, Permission.MANAGE) as change:
        session, organization_id = change.session, access.organization_id
        before = find_member(session, organization_id, person_id)
        roles = roles_by_id(session, organization_id, role_ids)
        if {each.id for each in before.roles} == {each.id for each in roles}:
            return before
        actor = Actor(kind=ActorKind.USER, id=person_id)
        change.refuse_actor_beyond(actor)
        change.refuse_beyond(policies_of_roles(session, organization_id, role_ids))
        assign(session, organization_id, actor, role_ids)
        change.record(
            "organization_member_update_roles",
            before={"roles": [each.name for each in before.roles]},
            after={"roles": [each.name for each in roles]},
            targetActorIds=[str(actor)],
            targetRoleIds=[each.id for each in roles],
            targetRoleNames=[each.name for each in roles],
        )
        session.flush()
        return find_member(session, organization_id, person_id)


def remove_member(access: OrganizationAccess, person_id: UUID) -> Person:
    """Their keys stop, but stay, so that an administrator can adopt them. The person keeps their
    account, and their other organizations."""
    with access_change(access, Permission.MANAGE) as change:
        session, organization_id = change.session, access.organization_id
        found = find_member(session, organization_id, person_id)
        actor = Actor(kind=ActorKind.USER, id=person_id)
        change.refuse_actor_beyond(actor)
        leaves = access.caller.id == person_id
        change.record(
            "organization_member_leave" if leaves else "organization_member_delete",
            before={
                "email": found.person.email,
                "name": found.person.name,
                "roles": [each.name for each in found.roles],
            },
            targetActorIds=[str(actor)],
        )
        assign(session, organization_id, actor, ())
        session.delete(found.member)
        return found.person


def limited_keys(access: OrganizationAccess, email: str) -> list[tuple[Key, KeyLimit]]:
    """Returns the keys of a present or former member that have lost rights with that person."""
    own = (Key.organization_id == access.organization_id, Key.created_by == email)
    with access.plane.database.read() as session:
        limits = key_limits(session, access.organization_id)
        keys = session.scalars(select(Key).where(*own).order_by(Key.created_at))
        return [(each, limits[each.id]) for each in keys if each.id in limits]
