"""Time-limited access to a deployment.

The requests are objects in its cluster, which also enforces who may decide. None of this is in the
cloud's API, except customerAuthorizedAccess.
"""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime, timedelta
from typing import Annotated, Literal
from uuid import UUID

from fastapi import APIRouter, Response
from pydantic import Field

from clickhouse_byoc.contract.access_policy import Mode
from clickhouse_byoc.contract.access_scopes import Scope
from clickhouse_byoc.contract.names import ACCESS_APPROVERS, ACCESS_REQUESTERS
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.access.requests import AccessRequests
from clickhouse_byoc.operations.access.view import AccessPolicyView, AccessRequestView
from clickhouse_byoc.operations.cluster import SERVICE
from clickhouse_byoc.server.api.access import OrganizationAccess, on_organization
from clickhouse_byoc.server.api.answers import infrastructures as answers
from clickhouse_byoc.server.api.answers.base import as_stored
from clickhouse_byoc.server.api.bodies import Body
from clickhouse_byoc.server.api.describing import describe
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.api.services.responses import INCOMPLETE
from clickhouse_byoc.server.api.visibility import visibility_of
from clickhouse_byoc.server.clusters.cluster_state import uid_of
from clickhouse_byoc.server.database.tables.base import now
from clickhouse_byoc.server.database.tables.infrastructure import Infrastructure
from clickhouse_byoc.server.identity.keys import owner_of
from clickhouse_byoc.server.identity.permissions import Permission
from clickhouse_byoc.server.provisioning.runs.queue import takes_services

PATH = "/organizations/{organization_id}/accessRequests"
POLICY_PATH = (
    "/organizations/{organization_id}/byocInfrastructure/{infrastructure_id}"
    "/customerAuthorizedAccess"
)
Viewer = Annotated[OrganizationAccess, on_organization(Permission.VIEW)]
Requester = Annotated[OrganizationAccess, on_organization(Permission.REQUEST_ACCESS)]
Manager = Annotated[OrganizationAccess, on_organization(Permission.MANAGE)]

router = APIRouter()


class NewRequest(Body):
    infrastructure_id: UUID
    service_id: UUID | None = None
    scopes: tuple[Scope, ...] = Field(min_length=1)
    reason: str = Field(min_length=1, max_length=1000)
    duration_minutes: int = Field(ge=15, le=48 * 60)


class Decision(Body):
    reason: str = ""


class NewPolicy(Body):
    mode: Mode
    start_timestamp: datetime | None = None
    duration_seconds: int | None = Field(default=None, ge=1, le=172_800)


@router.get(PATH)
@describe("List access requests", list[answers.AccessRequest], added=True)
def requests(access: Viewer) -> Response:
    """Newest first. The header `X-Incomplete` names the infrastructures that do not respond."""
    found, unreachable = [], []
    for infrastructure in access.plane.clusters.infrastructures(access.organization_id):
        try:
            found += [document(infrastructure, e) for e in visible_requests(access, infrastructure)]
        except OperationError:  # one cluster must not hide the requests of the others
            with access.plane.database.read() as session:
                if takes_services(session, infrastructure.id):
                    unreachable.append(str(infrastructure.id))
    found.sort(key=lambda each: each.created_at, reverse=True)
    answer = success(access.request, found)
    if unreachable:
        answer.headers[INCOMPLETE] = ", ".join(unreachable)
    return answer


@router.post(PATH)
@describe("Request access", answers.AccessRequest, added=True)
def request(access: Requester, body: NewRequest) -> Response:
    """Asks for time-limited access to an infrastructure or one of its services."""
    infrastructure = infrastructure_of(access, body.infrastructure_id)
    requests_api = operations(access, infrastructure)
    standing = requests_api.policy()
    if standing.mode != Mode.NEVER and (standing.end is None or standing.end > now()):
        problem = "has turned on the approval in advance. Another administrator has to set it."
        refuse_own_approval(access, [standing.set_by], problem)
    made = requests_api.request(
        scopes=body.scopes,
        reason=body.reason,
        duration=timedelta(minutes=body.duration_minutes),
        service=service_name(access, infrastructure, body.service_id),
    )
    record(access, "access_request_create", infrastructure, made)
    return success(access.request, document(infrastructure, made))


@router.post(PATH + "/{infrastructure_id}/{name}/{decision}")
@describe("Decide on an access request", answers.AccessRequest, added=True)
def decide(
    access: Viewer,
    infrastructure_id: UUID,
    name: str,
    decision: Literal["approve", "deny", "end"],
    body: Decision,
) -> Response:
    """Approving and denying also need `control-plane:organization:manage`. Requesters may end
    their own access, but not approve it, neither with a key that they have created."""
    if decision != "end":
        access.require(Permission.MANAGE)
    infrastructure = infrastructure_of(access, infrastructure_id)
    requests_api, asked = (
        operations(access, infrastructure),
        find_request(access, infrastructure, name),
    )
    if decision == "approve":
        problem = "has sent this request. Ask another approver."
        refuse_own_approval(access, [asked.requester], problem)
    done = getattr(requests_api, decision)(name, body.reason)
    record(access, f"access_request_{decision}", infrastructure, done)
    return success(access.request, document(infrastructure, done))


@router.get(PATH + "/{infrastructure_id}/{name}/credentials")
@describe("Get the credentials of an access", answers.AccessCredentials, added=True)
def credentials(access: Requester, infrastructure_id: UUID, name: str) -> Response:
    """Only for the person who asked, while the access is active."""
    infrastructure = infrastructure_of(access, infrastructure_id)
    find_request(access, infrastructure, name)
    found = operations(access, infrastructure).credentials(name)
    sql = answers.SqlAccess.from_record(found.sql) if found.sql else None
    result = answers.AccessCredentials(
        expires_at=found.expires_at,
        kubeconfig=found.kubeconfig,
        sql=sql,
        monitoring=found.monitoring,
    )
    return success(access.request, result)


@router.get(POLICY_PATH)
@describe("Get the approval in advance", answers.AccessPolicy, added=True)
def policy(access: Viewer, infrastructure_id: UUID) -> Response:
    infrastructure = infrastructure_of(access, infrastructure_id)
    return success(access.request, policy_document(operations(access, infrastructure).policy()))


@router.patch(POLICY_PATH)
@describe("Approve access in advance", answers.AccessPolicy, added=True)
def change_policy(access: Manager, infrastructure_id: UUID, body: NewPolicy) -> Response:
    """Requests are then approved always, never, or within a window of time."""
    infrastructure = infrastructure_of(access, infrastructure_id)
    length = timedelta(seconds=body.duration_seconds) if body.duration_seconds else None
    requests_api = operations(access, infrastructure)
    if body.mode is not Mode.NEVER:
        waiting = [each.requester for each in requests_api.all() if each.phase == "Pending"]
        refuse_own_approval(access, waiting, "has sent a request that waits. End it first.")
    found = policy_document(requests_api.set_policy(body.mode, body.start_timestamp, length))
    access.record(
        "byoc_infrastructure_update_customer_authorized_access",
        infrastructure_id=infrastructure_id,
        after={"mode": found.mode},
    )
    return success(access.request, found)


def refuse_own_approval(access: OrganizationAccess, logins: Iterable[str], problem: str) -> None:
    """The cluster compares names, and does not know that a person and their keys are the same."""
    with access.plane.database.read() as session:
        for login in sorted(set(logins) - {access.caller.login}):
            if owner_of(session, access.organization_id, login) == access.caller.owner:
                raise ApiError(
                    Problem.FORBIDDEN,
                    "Nobody approves their own request, and keys count as their creator,"
                    f" {access.caller.owner}. {login} {problem}",
                )


def operations(access: OrganizationAccess, infrastructure: Infrastructure) -> AccessRequests:
    """Acts as the caller: the cluster logs their name, and nobody decides their own request."""
    groups = [ACCESS_REQUESTERS]
    if access.may(Permission.MANAGE):
        groups.append(ACCESS_APPROVERS)
    cluster = access.plane.clusters.cluster(infrastructure)
    return AccessRequests(cluster=cluster.acting_as(access.caller.login, groups))


def visible_requests(
    access: OrganizationAccess, infrastructure: Infrastructure
) -> list[AccessRequestView]:
    """A request has only the name of its service, so one for a deleted service may be hidden."""
    found, visibility = operations(access, infrastructure).all(), visibility_of(access)
    if visibility.is_complete:
        return found
    names = visibility.names(access.plane.clusters.state(infrastructure))
    return [each for each in found if not each.service or each.service in names]


def find_request(
    access: OrganizationAccess, infrastructure: Infrastructure, name: str
) -> AccessRequestView:
    for each in visible_requests(access, infrastructure):
        if each.name == name:
            return each
    raise ApiError(Problem.NOT_FOUND, f"There is no access request {name!r}.")


def infrastructure_of(access: OrganizationAccess, infrastructure_id: UUID) -> Infrastructure:
    for each in access.plane.clusters.infrastructures(access.organization_id):
        if each.id == infrastructure_id:
            return each
    raise ApiError(Problem.NOT_FOUND, f"There is no infrastructure {infrastructure_id}.")


def service_name(
    access: OrganizationAccess, infrastructure: Infrastructure, service_id: UUID | None
) -> str | None:
    if service_id is None:
        return None
    found = access.plane.clusters.state(infrastructure).find(SERVICE, service_id)
    if found is None or not visibility_of(access).shows(service_id):
        raise ApiError(Problem.NOT_FOUND, f"There is no service {service_id}.")
    return str(found["metadata"]["name"])


def record(
    access: OrganizationAccess, type_: str, infrastructure: Infrastructure, view: AccessRequestView
) -> None:
    after = {
        "request": view.name,
        "requester": view.requester,
        "scopes": list(view.scopes),
        "duration_minutes": view.duration_seconds // 60,
    }
    service = access.plane.clusters.state(infrastructure).find_by_name(SERVICE, view.service)
    service_id = uid_of(service) if service else None
    access.record(type_, infrastructure_id=infrastructure.id, service_id=service_id, after=after)


def document(infrastructure: Infrastructure, view: AccessRequestView) -> answers.AccessRequest:
    return answers.AccessRequest(
        id=f"{infrastructure.id}/{view.name}",
        infrastructure_id=infrastructure.id,
        name=view.name,
        requester=view.requester,
        service=view.service or None,
        scopes=view.scopes,
        reason=view.reason,
        duration_minutes=view.duration_seconds // 60,
        phase=view.phase,
        message=view.message or None,
        decided_by=view.decided_by or None,
        created_at=as_stored(view.created_at),
        expires_at=view.expires_at,
        ended_at=view.ended_at,
        log=[answers.AccessLogEntry.from_record(each) for each in view.log],
    )


def policy_document(view: AccessPolicyView) -> answers.AccessPolicy:
    return answers.AccessPolicy(
        mode=view.mode,
        start_timestamp=view.start,
        duration_seconds=view.duration_seconds,
        allowed=view.allowed,
        window_end_timestamp=view.end,
    )
