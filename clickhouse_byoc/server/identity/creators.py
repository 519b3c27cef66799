"""Limits keys and invitations to what their creators may do now."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from functools import cache, partial
from typing import Literal
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from clickhouse_byoc.operations.sql.console import ConsoleRole
from clickhouse_byoc.server.database.tables.base import now
from clickhouse_byoc.server.database.tables.organization import (
    Assignment,
    Invitation,
    Key,
    Member,
    Person,
)
from clickhouse_byoc.server.database.tables.query_endpoint import QueryEndpoint
from clickhouse_byoc.server.identity.assigned_roles import policies_of_roles
from clickhouse_byoc.server.identity.caller import KEY_PREFIX, key_login
from clickhouse_byoc.server.identity.permissions import (
    ANY_SERVICE,
    Permission,
    Policy,
    first_beyond,
    is_granted,
)

Policies = tuple[Policy, ...]
KeyLimit = Literal["stopped", "reduced"]
ANY_SQL = Policy(
    allow=True, permissions=frozenset({Permission.SQL_ADMIN}), resources=frozenset({ANY_SERVICE})
)


def policies_by_login(
    session: Session, organization_id: UUID, only: Key | None = None
) -> dict[str, Policies]:
    """Returns the policies of the members, and of the keys that have not stopped. With `only`, it
    reads just that key and its creator."""
    members = select(Person.email, Person.id).join(Member)
    members = members.where(Member.organization_id == organization_id)
    asked = select(Key).where(Key.organization_id == organization_id, ~Key.is_orphaned)
    assignments = select(Assignment).where(Assignment.organization_id == organization_id)
    if only is not None:
        creator = only.created_by or key_login(only.id)
        members = members.where(Person.email == creator)
        parent = only.id if "@" in creator else UUID(creator.removeprefix(KEY_PREFIX))
        asked = asked.where(Key.id.in_((only.id, parent)))
    people, keys = session.execute(members).all(), session.scalars(asked).all()
    actor_ids = [each.id for each in people] + [each.id for each in keys]
    roles: dict[UUID, set[UUID]] = {each: set() for each in actor_ids}
    for each in session.scalars(assignments.where(Assignment.actor_id.in_(roles))):
        roles[each.actor_id].add(each.role_id)
    of_roles = cache(partial(policies_of_roles, session, organization_id))
    own = {actor_id: of_roles(frozenset(ids)) for actor_id, ids in roles.items()}
    found = {email: own[person_id] for email, person_id in people}
    creators = found | {key_login(each.id): own[each.id] for each in keys if each.is_active(now())}
    for key in keys:
        if key.created_by is None:
            found[key_login(key.id)] = own[key.id]
        elif key.created_by in creators:
            limit = Policy(allow=False, limit=creators[key.created_by])
            found[key_login(key.id)] = (*own[key.id], limit)
    return found


def at_query_endpoint(policies: Policies, organization_id: UUID, service_id: UUID) -> Policies:
    """Returns the policies of a key that a query endpoint lists. That grants SQL, which denials and
    the key's creator still limit. A creator who manages the endpoint may pass SQL on."""
    manages = Permission.MANAGE_QUERY_ENDPOINTS
    widened = (
        replace(each, limit=(*each.limit, ANY_SQL))
        if each.limit and is_granted(each.limit, manages, organization_id, service_id)
        else each
        for each in policies
    )
    listed = replace(ANY_SQL, permissions=ANY_SQL.permissions | {Permission.VIEW_SERVICE})
    return (*widened, listed)


def key_limits(session: Session, organization_id: UUID) -> dict[UUID, KeyLimit]:
    """Returns the keys that may do less than their roles and query endpoints allow."""
    current = policies_by_login(session, organization_id)
    asked = select(QueryEndpoint).where(QueryEndpoint.organization_id == organization_id)
    endpoints = session.scalars(asked).all()

    def loses_sql(policies: Policies, endpoint: QueryEndpoint) -> bool:
        sql = Permission.SQL_ADMIN if ConsoleRole.ADMIN in endpoint.roles else Permission.SQL_READ
        place = (organization_id, endpoint.service_id)
        limits = at_query_endpoint(
            tuple(each for each in policies if each.limit is not None), *place
        )
        needed = (Permission.VIEW_SERVICE, Permission.SQL_READ, sql)
        return not all(is_granted(limits, each, *place) for each in needed)

    found: dict[UUID, KeyLimit] = {}
    for key_id in session.scalars(select(Key.id).where(Key.organization_id == organization_id)):
        policies = current.get(key_login(key_id))
        if policies is None:
            found[key_id] = "stopped"
        elif first_beyond(
            policies, [each for each in policies if each.limit is None], organization_id
        ) or any(loses_sql(policies, each) for each in endpoints if str(key_id) in each.key_ids):
            found[key_id] = "reduced"
    return found


def is_backed(session: Session, invitation: Invitation, current: Mapping[str, Policies]) -> bool:
    """Returns whether the creator of an invitation could send it now. `current` is by login."""
    if invitation.created_by is None:
        return True
    own, organization_id = current.get(invitation.created_by, ()), invitation.organization_id
    offered = policies_of_roles(session, organization_id, map(UUID, invitation.role_ids))
    may_invite = is_granted(own, Permission.MANAGE, organization_id)
    return may_invite and not first_beyond(own, offered, organization_id)
