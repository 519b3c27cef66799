"""The context of a request: the caller and the organization or service, with the permission already
checked.

    @router.get("/organizations/{organization_id}/members")
    def members(known: Annotated[OrganizationAccess, on_organization(Permission.VIEW)]) -> Response:
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any
from uuid import UUID

from fastapi import Depends, Request
from sqlalchemy.orm import Session

from clickhouse_byoc.operations.backups.drills import origin_of
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.clusters.cluster_state import uid_of
from clickhouse_byoc.server.clusters.clusters import KnownService
from clickhouse_byoc.server.control_plane import ControlPlane
from clickhouse_byoc.server.database.tables.organization import Activity, ActorKind
from clickhouse_byoc.server.identity.authentication import authenticate
from clickhouse_byoc.server.identity.caller import Caller
from clickhouse_byoc.server.identity.permissions import UNNAMED_SERVICE, Permission, first_gained
from clickhouse_byoc.server.identity.recording import activity


@dataclass(frozen=True, kw_only=True)
class Access:
    request: Request
    plane: ControlPlane
    caller: Caller


@dataclass(frozen=True, kw_only=True)
class OrganizationAccess(Access):
    organization_id: UUID

    def may(self, permission: Permission, service_id: UUID | None = None) -> bool:
        return self.caller.may(permission, self.organization_id, service_id)

    def require(self, permission: Permission, service_id: UUID | None = None) -> None:
        if not self.may(permission, service_id):
            raise ApiError(Problem.FORBIDDEN, f"The permission {permission.value} is required.")

    def activity(self, type_: str, **fields: Any) -> Activity:
        """A row to add in the transaction of the change. The fields are those of
        clickhouse_byoc/server/identity/recording.py."""
        return activity(self.caller, self.organization_id, type_, **fields)

    def record(self, type_: str, **fields: Any) -> None:
        """Records a change that was made outside the database."""
        with self.plane.database.write() as session:
            session.add(self.activity(type_, **fields))


@dataclass(frozen=True, kw_only=True)
class ServiceAccess(OrganizationAccess):
    service: KnownService
    service_id: UUID

    def require_on_warehouse(self, permission: Permission) -> None:
        """Checks a change that affects all services of the warehouse. Its primary decides."""
        primary = self.service.state.primary_id(self.service.warehouse_name) or self.service_id
        if not self.may(permission, primary):
            problem = f"The permission {permission.value} is required on the primary service"
            raise ApiError(Problem.FORBIDDEN, f"{problem}, because this changes its warehouse.")

    def activity(self, type_: str, **fields: Any) -> Activity:
        """Adds the name of the service, which cannot be looked up after its deletion."""
        return super().activity(type_, serviceName=self.service.spec.shown_name, **fields)


def plane_of(request: Request) -> ControlPlane:
    plane: ControlPlane = request.app.state.plane
    return plane


def caller_of(request: Request) -> Caller:
    """The first use authenticates and counts against the key's rate limit."""
    known: Caller | None = getattr(request.state, "caller", None)
    if known is not None:
        return known
    caller = unlimited_access(request).caller
    if caller.kind is ActorKind.KEY:
        request.app.state.rate_limiter.count(caller.id)
    return caller


def limited_access(request: Request) -> Access:
    return Access(request=request, plane=plane_of(request), caller=caller_of(request))


def unlimited_access(request: Request) -> Access:
    """Authenticates queries and scrapes, which do not count against the rate limit.

    Declare it as the first parameter.
    """
    plane = plane_of(request)
    caller = authenticate(request, plane.database, plane.settings)
    request.state.caller = caller
    return Access(request=request, plane=plane, caller=caller)


@dataclass(frozen=True)
class OnOrganization:
    permissions: tuple[Permission, ...]

    def __call__(self, request: Request, organization_id: UUID) -> OrganizationAccess:
        caller = caller_of(request)
        if organization_id not in caller.policies:
            raise ApiError(Problem.FORBIDDEN, "You have no access to this organization.")
        found = OrganizationAccess(
            request=request,
            plane=plane_of(request),
            caller=caller,
            organization_id=organization_id,
        )
        for permission in self.permissions:
            found.require(permission, UNNAMED_SERVICE if permission.is_of_services else None)
        request.state.access = found
        return found


@dataclass(frozen=True)
class OnService:
    permissions: tuple[Permission, ...]

    def __call__(self, request: Request, organization_id: UUID, service_id: UUID) -> ServiceAccess:
        caller, plane = caller_of(request), plane_of(request)
        if organization_id not in caller.policies:
            raise ApiError(Problem.FORBIDDEN, "You have no access to this organization.")
        service = plane.clusters.service(organization_id, service_id)
        visible = caller.may(Permission.VIEW_SERVICE, organization_id, service_id)
        if service is None or not visible:
            raise ApiError(Problem.NOT_FOUND, f"There is no service {service_id}.")
        found = ServiceAccess(
            request=request,
            plane=plane,
            caller=caller,
            organization_id=organization_id,
            service=service,
            service_id=service_id,
        )
        for permission in self.permissions:
            found.require(permission, service_id)
        refuse_gain_by_drill(caller, service)
        request.state.access = found
        return found


def refuse_gain(caller: Caller, organization_id: UUID, *, original: UUID, copy: UUID) -> None:
    """Limits on a service also hold for another service with its data."""
    policies = caller.policies[organization_id]
    if permission := first_gained(policies, organization_id, original=original, copy=copy):
        problem = f"The permission {permission.value} is required on the service {original}"
        raise ApiError(Problem.FORBIDDEN, f"{problem}, whose data this would expose.")


def refuse_gain_by_drill(caller: Caller, service: KnownService) -> None:
    origin = origin_of(service.warehouse) if service.warehouse else ""
    if origin and (original := service.state.primary_id(origin)):
        organization_id = service.infrastructure.organization_id
        refuse_gain(caller, organization_id, original=original, copy=uid_of(service.document))


def on_organization(*permissions: Permission) -> Any:
    """An unknown organization and someone else's get the same response."""
    return Depends(OnOrganization(permissions))


def on_service(*permissions: Permission) -> Any:
    """A service that the caller may not see is reported as not found."""
    return Depends(OnService(permissions))


def update_fields(session: Session, row: Any, fields: dict[str, Any]) -> tuple[dict[str, Any], ...]:
    """Sets the fields of a row. Returns the old and new values of those that differ."""
    different = {name: value for name, value in fields.items() if getattr(row, name) != value}
    before = {name: getattr(row, name) for name in different}
    for name, value in different.items():
        setattr(row, name, value)
    session.add(row)
    return before, different
