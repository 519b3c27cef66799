"""The caller and their organizations."""

from __future__ import annotations

from typing import Annotated, Literal
from uuid import UUID

from fastapi import APIRouter, Depends, Response
from pydantic import Field
from sqlalchemy import select

from clickhouse_byoc.server.api.access import (
    Access,
    OrganizationAccess,
    limited_access,
    on_organization,
    update_fields,
)
from clickhouse_byoc.server.api.answers import identity as answers
from clickhouse_byoc.server.api.answers import infrastructures as infrastructures_answers
from clickhouse_byoc.server.api.bodies import Body, Name
from clickhouse_byoc.server.api.describing import PAGE, describe
from clickhouse_byoc.server.api.paging import OnePage
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.api.visibility import visibility_of
from clickhouse_byoc.server.database.tables.infrastructure import (
    Infrastructure,
    InfrastructureState,
)
from clickhouse_byoc.server.database.tables.organization import ActorKind, Organization
from clickhouse_byoc.server.identity.permissions import (
    UNNAMED_SERVICE,
    Permission,
    named_services,
)

router = APIRouter()
UPDATE_TYPES = {
    "name": "organization_update_name",
    "enable_core_dumps": "organization_update_core_dumps",
}
"""Activities by field."""


class PrivateEndpoint(Body):
    id: str = ""
    description: str = ""
    cloud_provider: Literal["aws", "gcp", "azure"] | None = None
    region: Annotated[str, Field(pattern="^[a-z][a-z0-9-]+$")] | None = None


class PrivateEndpointChange(Body):
    add: tuple[PrivateEndpoint, ...] = ()
    remove: tuple[PrivateEndpoint, ...] = ()


class OrganizationChange(Body):
    private_endpoints: PrivateEndpointChange | None = None
    name: Name | None = None
    enable_core_dumps: bool | None = None


@router.get("/whoami")
@describe("Get the caller", answers.Caller)
def whoami(access: Annotated[Access, Depends(limited_access)]) -> Response:
    caller = access.caller
    if caller.kind is ActorKind.KEY:
        [organization_id] = caller.policies
        result = answers.Caller(
            actor_type="apiKey",
            key_id=caller.id,
            name=caller.name,
            organization_id=organization_id,
        )
    else:
        found = organizations_of(access)
        result = answers.Caller(
            actor_type="user",
            user_id=caller.id,
            email=caller.email,
            name=caller.name,
            organizations=[
                answers.Membership(organization_id=each.id, organization_name=each.name)
                for each in found
            ],
        )
    return success(access.request, result)


@router.get("/organizations")
@describe("List organizations", list[answers.Organization], beside=PAGE)
def organizations(access: Annotated[Access, Depends(limited_access)], page: OnePage) -> Response:
    asked = select(Organization).where(Organization.id.in_(access.caller.policies))
    with access.plane.database.read() as session:
        rows, cursor = page.cut(session.scalars(page.oldest_first(asked, Organization)).all())
    found = [document(each, access.plane.clusters.infrastructures(each.id)) for each in rows]
    return success(access.request, found, limit=page.limit, nextCursor=cursor)


@router.get("/organizations/{organization_id}")
@describe("Get an organization", answers.Organization)
def organization(
    access: Annotated[OrganizationAccess, on_organization(Permission.VIEW)],
) -> Response:
    with access.plane.database.read() as session:
        found = session.get_one(Organization, access.organization_id)
    infrastructures = access.plane.clusters.infrastructures(found.id)
    return success(access.request, document(found, infrastructures))


@router.get("/organizations/{organization_id}/permissions")
@describe("List your permissions", answers.Permissions, added=True)
def own_permissions(access: Annotated[OrganizationAccess, on_organization()]) -> Response:
    """What the caller may do. The key `*` stands for every visible service that is not listed."""

    def on_service(service_id: UUID) -> list[Permission]:
        return [each for each in Permission if each.is_of_services and access.may(each, service_id)]

    named = named_services(access.caller.policies[access.organization_id])
    result = answers.Permissions(
        organization=[each for each in Permission if not each.is_of_services and access.may(each)],
        services={"*": on_service(UNNAMED_SERVICE)}
        | {str(each): on_service(each) for each in filter(visibility_of(access).shows, named)},
    )
    return success(access.request, result)


@router.patch("/organizations/{organization_id}")
@describe("Change an organization", answers.Organization)
def update_organization(
    access: Annotated[OrganizationAccess, on_organization(Permission.MANAGE)],
    body: OrganizationChange,
) -> Response:
    """Private endpoints belong to services. Removing one that is not there changes nothing."""
    fields = {
        name: value
        for name, value in body.sent_fields().items()
        if name in UPDATE_TYPES and value is not None
    }
    with access.plane.database.write() as session:
        found = session.get_one(Organization, access.organization_id, with_for_update=True)
        before, after = update_fields(session, found, fields)
        for name in after:
            session.add(
                access.activity(
                    UPDATE_TYPES[name], before={name: before[name]}, after={name: after[name]}
                )
            )
    infrastructures = access.plane.clusters.infrastructures(found.id)
    return success(access.request, document(found, infrastructures))


def organizations_of(access: Access) -> list[Organization]:
    asked = (
        select(Organization)
        .where(Organization.id.in_(access.caller.policies))
        .order_by(Organization.created_at)
    )
    with access.plane.database.read() as session:
        return list(session.scalars(asked))


def document(found: Organization, infrastructures: list[Infrastructure]) -> answers.Organization:
    return answers.Organization(
        id=found.id,
        created_at=found.created_at,
        name=found.name,
        private_endpoints=[],
        byoc_config=[
            summary(each)
            for each in infrastructures
            if each.state != InfrastructureState.TERMINATED
        ],
        enable_core_dumps=found.enable_core_dumps,
        capabilities=answers.Capabilities(snapshots=False),
    )


def summary(found: Infrastructure) -> infrastructures_answers.InfrastructureSummary:
    """An infrastructure in lists."""
    return infrastructures_answers.InfrastructureSummary(
        id=found.id,
        state=InfrastructureState(found.state),
        account_id=found.account_id,
        region_id=found.region_id,
        cloud_provider=found.cloud_provider,
        display_name=found.display_name,
    )
