"""Members of an organization, and people invited to it."""

from __future__ import annotations

import re
from typing import Annotated, Any, Literal
from uuid import UUID

from fastapi import APIRouter, Response
from pydantic import Field, field_validator

from clickhouse_byoc.server.api.access import OrganizationAccess, on_organization
from clickhouse_byoc.server.api.assigned_roles import assigned, person_role, wanted_roles
from clickhouse_byoc.server.api.bodies import Body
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
def list_members(known: Viewing) -> Response:
    with known.plane.database.read() as session:
        found = members.list_members(session, known.organization_id)
    return success(known.request, [member_document(each) for each in found])


@router.get("/members/{user_id}")
def get_member(known: Viewing, user_id: UUID) -> Response:
    with known.plane.database.read() as session:
        found = members.find_member(session, known.organization_id, user_id)
    return success(known.request, member_document(found))


@router.patch("/members/{user_id}")
def update_member(known: Managing, user_id: UUID, body: MemberChange) -> Response:
    legacy = [body.role] if body.role else None
    role_ids = wanted_roles(known.organization_id, body.assigned_role_ids, legacy)
    if role_ids is None:
        raise ApiError(Problem.BAD_REQUEST, "assignedRoleIds: is required")
    found = members.change_member_roles(known, user_id, role_ids)
    return success(known.request, member_document(found))


@router.delete("/members/{user_id}")
def remove_member(known: Managing, user_id: UUID) -> Response:
    members.remove_member(known, user_id)
    return success(known.request)


@router.get("/invitations")
def list_invitations(known: Viewing) -> Response:
    with known.plane.database.read() as session:
        found = invitations.list_invitations(session, known.organization_id)
    return success(known.request, [invitation_document(each) for each in found])


@router.get("/invitations/{invitation_id}")
def get_invitation(known: Viewing, invitation_id: UUID) -> Response:
    with known.plane.database.read() as session:
        found = invitations.find_invitation(session, known.organization_id, invitation_id)
    return success(known.request, invitation_document(found))


@router.post("/invitations")
def create_invitation(known: Managing, body: InvitationCreation) -> Response:
    legacy = [body.role] if body.role else None
    role_ids = wanted_roles(known.organization_id, body.assigned_role_ids, legacy)
    found = invitations.invite(known, body.email, role_ids or ())
    return success(known.request, invitation_document(found))


@router.delete("/invitations/{invitation_id}")
def delete_invitation(known: Managing, invitation_id: UUID) -> Response:
    invitations.withdraw(known, invitation_id)
    return success(known.request)


def member_document(found: MemberWithRoles) -> dict[str, Any]:
    return {
        "userId": found.person.id,
        "name": found.person.name,
        "email": found.person.email,
        "role": person_role(found.roles),
        "joinedAt": found.member.joined_at,
        "assignedRoles": assigned(found.roles),
    }


def invitation_document(found: InvitationWithRoles) -> dict[str, Any]:
    return {
        "id": found.invitation.id,
        "email": found.invitation.email,
        "role": person_role(found.roles),
        "createdAt": found.invitation.created_at,
        "expireAt": found.invitation.expire_at,
        "assignedRoles": assigned(found.roles),
        "link": found.link,
    }
