"""Invitations of people into an organization. The link in one holds a token, which is kept as a
hash."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import timedelta
from typing import Any
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from clickhouse_byoc.errors import UnreachableError
from clickhouse_byoc.server.api.access import OrganizationAccess
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.database.tables.base import now
from clickhouse_byoc.server.database.tables.organization import (
    ActorKind,
    Invitation,
    Member,
    Organization,
    Person,
)
from clickhouse_byoc.server.identity.access_change import access_change, lock_organization
from clickhouse_byoc.server.identity.actors import Actor
from clickhouse_byoc.server.identity.assigned_roles import (
    AssignedRole,
    add_assignment,
    known_roles,
    policies_of_roles,
    roles_by_actor,
    roles_by_id,
)
from clickhouse_byoc.server.identity.caller import Caller
from clickhouse_byoc.server.identity.creators import is_backed, policies_by_login
from clickhouse_byoc.server.identity.permissions import Permission
from clickhouse_byoc.server.identity.recording import activity
from clickhouse_byoc.server.identity.secrets import digest, new_token
from clickhouse_byoc.server.mail import send_mail
from clickhouse_byoc.server.settings import Mail, Settings

JOIN_PAGE = "/join"
TEXT = """\
{inviter} invites you to the organization {organization}.

Accept the invitation within {days} days:
{link}

If you did not expect this invitation, ignore this message.
"""


@dataclass(frozen=True, kw_only=True)
class InvitationWithRoles:
    invitation: Invitation
    roles: Sequence[AssignedRole]
    link: str | None = None
    """The link is set only for a new invitation that nobody delivers."""


def invite(access: OrganizationAccess, email: str, role_ids: Sequence[UUID]) -> InvitationWithRoles:
    settings, organization_id = access.plane.settings, access.organization_id
    token = new_token()
    with access_change(access, Permission.MANAGE) as change:
        session = change.session
        roles = roles_by_id(session, organization_id, role_ids)
        change.refuse_beyond(policies_of_roles(session, organization_id, role_ids))
        refuse_duplicate(session, organization_id, email)
        invitation = Invitation(
            organization_id=organization_id,
            email=email,
            role_ids=[str(each.id) for each in roles],
            token_hash=digest(token),
            created_by=access.caller.owner,
            expire_at=now() + timedelta(days=settings.invitation_days),
        )
        session.add(invitation)
        session.flush()
        change.record("organization_invite_create", after=activity_values(email, roles))
        organization = session.get_one(Organization, organization_id)
    link = f"{settings.public_url.rstrip('/')}{JOIN_PAGE}?token={token}"
    if settings.mail is None:
        return InvitationWithRoles(invitation=invitation, roles=roles, link=link)
    inviter = access.caller.email or access.caller.name
    deliver(access, settings.mail, invitation, text(settings, inviter, organization.name, link))
    return InvitationWithRoles(invitation=invitation, roles=roles)


def deliver(access: OrganizationAccess, mail: Mail, invitation: Invitation, text: str) -> None:
    """An invitation that cannot be delivered is deleted: its link is lost."""
    try:
        send_mail(mail, to=invitation.email, subject="Invitation to ClickHouse", text=text)
    except UnreachableError:
        with access.plane.database.write() as session:
            if found := session.get(Invitation, invitation.id):
                session.delete(found)
        access.record("organization_invite_delete", before={"email": invitation.email})
        raise


def text(settings: Settings, inviter: str, organization: str, link: str) -> str:
    return TEXT.format(
        inviter=inviter, organization=organization, days=settings.invitation_days, link=link
    )


def refuse_duplicate(session: Session, organization_id: UUID, email: str) -> None:
    """A new invitation replaces an expired one."""
    is_member = session.scalar(
        select(Member.person_id)
        .join(Person, Person.id == Member.person_id)
        .where(Member.organization_id == organization_id, Person.email == email)
    )
    if is_member:
        raise ApiError(Problem.CONFLICT, f"{email} is already a member.")
    earlier = session.scalar(
        select(Invitation).where(
            Invitation.organization_id == organization_id, Invitation.email == email
        )
    )
    if earlier is None:
        return
    if earlier.expire_at > now():
        raise ApiError(
            Problem.CONFLICT,
            f"{email} is already invited. Delete the invitation to create a new one.",
        )
    session.delete(earlier)
    session.flush()


def list_invitations(session: Session, organization_id: UUID) -> list[InvitationWithRoles]:
    asked = (
        select(Invitation)
        .where(Invitation.organization_id == organization_id)
        .order_by(Invitation.created_at)
    )
    return [with_roles(session, each) for each in session.scalars(asked)]


def find_invitation(
    session: Session, organization_id: UUID, invitation_id: UUID
) -> InvitationWithRoles:
    found = session.get(Invitation, invitation_id)
    if found is None or found.organization_id != organization_id:
        raise ApiError(Problem.NOT_FOUND, f"There is no invitation {invitation_id}.")
    return with_roles(session, found)


def withdraw(access: OrganizationAccess, invitation_id: UUID) -> None:
    with access_change(access, Permission.MANAGE) as change:
        found = find_invitation(change.session, access.organization_id, invitation_id)
        change.record(
            "organization_invite_delete",
            before=activity_values(found.invitation.email, found.roles),
        )
        change.session.delete(found.invitation)


def open_invitation(session: Session, token_hash: str) -> Invitation:
    """If two servers accept the same invitation, the second waits here and then finds nothing."""
    organization_id = session.scalar(
        select(Invitation.organization_id).where(Invitation.token_hash == token_hash)
    )
    if organization_id is not None:
        lock_organization(session, organization_id)
    found = session.scalar(select(Invitation).where(Invitation.token_hash == token_hash))
    if (
        found is None
        or found.expire_at <= now()
        or not is_backed(session, found, policies_by_login(session, found.organization_id))
    ):
        raise ApiError(
            Problem.NOT_FOUND, "The invitation was already used, withdrawn, or has expired."
        )
    return found


def accept(session: Session, invitation: Invitation, person: Caller) -> None:
    """The person is known to own the address that was invited."""
    organization_id = invitation.organization_id
    actor = Actor(kind=ActorKind.USER, id=person.id)
    if session.get(Member, (organization_id, person.id)) is None:
        session.add(Member(organization_id=organization_id, person_id=person.id))
    own = {
        each.id for each in roles_by_actor(session, organization_id, actor.kind, actor.id)[actor.id]
    }
    roles = with_roles(session, invitation).roles
    for role in roles:
        if role.id not in own:
            add_assignment(session, organization_id, actor, role.id)
    session.delete(invitation)
    session.add(
        activity(
            person,
            organization_id,
            "organization_member_join",
            after=activity_values(invitation.email, roles),
        )
    )


def with_roles(session: Session, invitation: Invitation) -> InvitationWithRoles:
    """Omits roles that have since been deleted."""
    known = known_roles(session, invitation.organization_id)
    found = (known.get(UUID(each)) for each in invitation.role_ids)
    return InvitationWithRoles(invitation=invitation, roles=[each for each in found if each])


def activity_values(email: str, roles: Sequence[AssignedRole]) -> dict[str, Any]:
    return {"email": email, "roles": [each.name for each in roles]}
