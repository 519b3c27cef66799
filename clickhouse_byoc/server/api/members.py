"""Members of an organization, and people invited to it."""

from __future__ import annotations

import re
from typing import Annotated, Literal
from uuid import UUID

from fastapi import APIRouter, Response
from pydantic import Field, field_validator

from clickhouse_byoc.server.api.access import OrganizationAccess, on_organization
from clickhouse_byoc.server.api.answers import identity as answers
from clickhouse_byoc.server.api.assigned_roles import person_role, role_documents, wanted_roles
from clickhouse_byoc.server.api.bodies import Body
from clickhouse_byoc.server.api.describing import describe
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.identity import invitations, members
from clickhouse_byoc.server.identity.invitations import InvitationWithRoles
from clickhouse_byoc.server.identity.members import MemberWithRoles
from clickhouse_byoc.server.identity.permissions import Permission

router = APIRouter(prefix="/organizations/{organization_id}")
ADDRESS = re.compile(r"[^\s@<>,;:\"()\[\]\\]+@[^\s@<>,;:\"()\[\]\\]+")

LegacyRole = Literal["admin", "developer"]
Viewing = Annotated[OrganizationAccess, on_organization(Permission.VIEW)]
Managing = Annotated[OrganizationAccess, on_organization(Permission.MANAGE)]
LIMITED_KEYS = {
    "limitedKeys": {
        "type": "array",
        "description": "The person's API keys that are now stopped or reduced.",
        "items": {
            "type": "object",
            "properties": {name: {"type": "string"} for name in ("id", "name", "creatorLimit")},
        },
    }
}


class MemberChange(Body):
    assigned_role_ids: list[UUID] | None = None
    role: LegacyRole | None = None


class InvitationCreation(Body):
    email: str = Field(max_length=254)
    assigned_role_ids: list[UUID] | None = None
    role: LegacyRole | None = None

    @field_validator("email")
    @classmethod
    def is_address(cls, email: str) -> str:
        if not ADDRESS.fullmatch(email) or not email.isprintable():
            raise ValueError("must be an email address")
        return email.lower()


@router.get("/members")
@describe("List members", list[answers.Member])
def list_members(access: Viewing) -> Response:
    with access.plane.database.read() as session:
        found = members.list_members(session, access.organization_id)
    return success(access.request, [member_document(each) for each in found])


@router.get("/members/{user_id}")
@describe("Get a member", answers.Member)
def get_member(access: Viewing, user_id: UUID) -> Response:
    with access.plane.database.read() as session:
        found = members.find_member(session, access.organization_id, user_id)
    return success(access.request, member_document(found))


@router.patch("/members/{user_id}")
@describe("Change the roles of a member", answers.Member, beside=LIMITED_KEYS)
def update_member(access: Managing, user_id: UUID, body: MemberChange) -> Response:
    legacy = [body.role] if body.role else None
    role_ids = wanted_roles(access.organization_id, body.assigned_role_ids, legacy)
    if role_ids is None:
        raise ApiError(Problem.BAD_REQUEST, "assignedRoleIds: is required")
    found = members.change_member_roles(access, user_id, role_ids)
    keys = limited_keys(access, found.person.email)
    return success(access.request, member_document(found), limitedKeys=keys)


@router.delete("/members/{user_id}")
@describe("Remove a member", beside=LIMITED_KEYS)
def remove_member(access: Managing, user_id: UUID) -> Response:
    """Ends their access requests and their invitations. Their API keys stop until an administrator
    adopts them. To find those first, look for their address in `createdBy` of the keys."""
    person = members.remove_member(access, user_id)
    return success(access.request, limitedKeys=limited_keys(access, person.email))


@router.get("/invitations")
@describe("List invitations", list[answers.Invitation])
def list_invitations(access: Viewing) -> Response:
    with access.plane.database.read() as session:
        found = invitations.list_invitations(session, access.organization_id)
    return success(access.request, [invitation_document(each) for each in found])


@router.get("/invitations/{invitation_id}")
@describe("Get an invitation", answers.Invitation)
def get_invitation(access: Viewing, invitation_id: UUID) -> Response:
    with access.plane.database.read() as session:
        found = invitations.find_invitation(session, access.organization_id, invitation_id)
    return success(access.request, invitation_document(found))


@router.post("/invitations")
@describe("Invite a person", answers.Invitation)
def create_invitation(access: Managing, body: InvitationCreation) -> Response:
    legacy = [body.role] if body.role else None
    role_ids = wanted_roles(access.organization_id, body.assigned_role_ids, legacy)
    found = invitations.invite(access, body.email, role_ids or ())
    return success(access.request, invitation_document(found))


@router.delete("/invitations/{invitation_id}")
@describe("Withdraw an invitation")
def delete_invitation(access: Managing, invitation_id: UUID) -> Response:
    invitations.withdraw(access, invitation_id)
    return success(access.request)


def limited_keys(access: OrganizationAccess, email: str) -> list[dict[str, object]]:
    found = members.limited_keys(access, email) if access.may(Permission.VIEW_KEYS) else []
    return [{"id": key.id, "name": key.name, "creatorLimit": limit} for key, limit in found]


def member_document(found: MemberWithRoles) -> answers.Member:
    return answers.Member(
        user_id=found.person.id,
        name=found.person.name,
        email=found.person.email,
        role=person_role(found.roles),
        joined_at=found.member.joined_at,
        assigned_roles=role_documents(found.roles),
    )


def invitation_document(found: InvitationWithRoles) -> answers.Invitation:
    return answers.Invitation(
        id=found.invitation.id,
        email=found.invitation.email,
        role=person_role(found.roles),
        created_at=found.invitation.created_at,
        expire_at=found.invitation.expire_at,
        assigned_roles=role_documents(found.roles),
        created_by=found.invitation.created_by,
        link=found.link,
    )
