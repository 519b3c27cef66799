"""One change of who may do what in an organization."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, replace
from functools import partial
from itertools import product
from typing import Any
from uuid import UUID

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from clickhouse_byoc.server.api.access import OrganizationAccess
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.database.tables.infrastructure import (
    EXISTS,
    AccessEnding,
    Infrastructure,
)
from clickhouse_byoc.server.database.tables.organization import (
    Invitation,
    Key,
    Organization,
)
from clickhouse_byoc.server.identity.actors import Actor
from clickhouse_byoc.server.identity.assigned_roles import has_administrator, policies_of_actor
from clickhouse_byoc.server.identity.creators import Policies, is_backed, policies_by_login
from clickhouse_byoc.server.identity.permissions import Permission, Policy, first_beyond, is_granted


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

    def end_access(self, *logins: str) -> None:
        """Notes that their access requests must end in every cluster of the organization."""
        existing = select(Infrastructure.id).where(
            Infrastructure.organization_id == self.known.organization_id, EXISTS
        )
        by = self.known.caller.login
        for id_, login in product(self.session.scalars(existing).all(), logins):
            self.session.merge(AccessEnding(infrastructure_id=id_, requester=login, ended_by=by))


@contextmanager
def access_change(access: OrganizationAccess, permission: Permission) -> Iterator[AccessChange]:
    """A transaction. Changes of one organization wait for each other, so none is decided on stale
    data: a caller whose permission was just removed is refused. Keys, invitations and access
    requests end with the permissions that they rest on."""
    organization_id = access.organization_id
    with access.plane.database.write() as session:
        lock_organization(session, organization_id)
        before = policies_by_login(session, organization_id)
        own = {organization_id: before.get(access.caller.login, ())}
        caller = replace(access.caller, policies={**access.caller.policies, **own})
        current = replace(access, caller=caller)
        current.require(permission)
        change = AccessChange(session=session, known=current)
        yield change
        session.flush()
        if not has_administrator(session, organization_id):
            raise ApiError(
                Problem.CONFLICT, "The organization needs at least one member with the role Admin."
            )
        after = policies_by_login(session, organization_id)
        orphan_keys(change, after)
        withdraw_invitations(change, after)
        may_ask = partial(
            is_granted, permission=Permission.REQUEST_ACCESS, organization_id=organization_id
        )
        former = [
            login
            for login, policies in before.items()
            if login not in after or (may_ask(policies) and not may_ask(after[login]))
        ]
        change.end_access(*former)
    if former:
        access.plane.clusters.end_pending_access(organization_id)


def orphan_keys(change: AccessChange, logins: Collection[str]) -> None:
    own = Key.organization_id == change.known.organization_id
    is_left = Key.created_by.contains("@") & Key.created_by.not_in(list(logins))
    change.session.execute(update(Key).where(own, is_left).values(is_orphaned=True))


def withdraw_invitations(change: AccessChange, current: Mapping[str, Policies]) -> None:
    asked = select(Invitation).where(Invitation.organization_id == change.known.organization_id)
    for each in change.session.scalars(asked).all():
        if not is_backed(change.session, each, current):
            change.record("organization_invite_delete", before={"email": each.email})
            change.session.delete(each)


def lock_organization(session: Session, organization_id: UUID) -> None:
    """Holds the lock until the transaction ends. SQLite has only one writer anyway."""
    session.get_one(Organization, organization_id, with_for_update={"key_share": True})
