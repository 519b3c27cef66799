"""One change of who may do what in an organization."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from typing import Any
from uuid import UUID

from sqlalchemy.orm import Session

from clickhouse_byoc.server.api.access import OrganizationAccess
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.database.tables.organization import Organization
from clickhouse_byoc.server.identity.actors import Actor
from clickhouse_byoc.server.identity.assigned_roles import has_administrator, policies_of_actor
from clickhouse_byoc.server.identity.permissions import Permission, Policy, first_beyond


@dataclass(frozen=True, kw_only=True)
class AccessChange:
    session: Session
    known: OrganizationAccess
    """The access with the caller's current permissions, not those from the start of the request."""

    def refuse_beyond(self, policies: Collection[Policy]) -> None:
        """Callers cannot grant permissions that they lack, or change the access of someone who has
        more."""
        organization_id = self.known.organization_id
        own = self.known.caller.policies[organization_id]
        if permission := first_beyond(own, policies, organization_id):
            raise ApiError(
                Problem.FORBIDDEN,
                f"This includes the permission {permission.value}, which you do not have on all"
                " of these resources.",
            )

    def refuse_actor_beyond(self, actor: Actor) -> None:
        self.refuse_beyond(policies_of_actor(self.session, self.known.organization_id, actor))

    def record(self, type_: str, **fields: Any) -> None:
        self.session.add(self.known.activity(type_, **fields))


@contextmanager
def access_change(access: OrganizationAccess, permission: Permission) -> Iterator[AccessChange]:
    """A transaction. Changes of one organization wait for each other, so none is decided on stale
    data: a caller whose permission was just removed is refused."""
    organization_id = access.organization_id
    with access.plane.database.write() as session:
        lock_organization(session, organization_id)
        actor = Actor(kind=access.caller.kind, id=access.caller.id)
        policies = policies_of_actor(session, organization_id, actor)
        caller = replace(
            access.caller, policies={**access.caller.policies, organization_id: policies}
        )
        current = replace(access, caller=caller)
        current.require(permission)
        yield AccessChange(session=session, known=current)
        session.flush()
        if not has_administrator(session, organization_id):
            raise ApiError(
                Problem.CONFLICT, "The organization needs at least one member with the role Admin."
            )


def lock_organization(session: Session, organization_id: UUID) -> None:
    """Holds the lock until the transaction ends. SQLite has only one writer anyway."""
    session.get_one(Organization, organization_id, with_for_update={"key_share": True})
