"""Operations of ClickHouse Cloud that this control plane does not have. Clients get an answer that
they understand: an empty result where they only read, otherwise 403 with the feature's name."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Annotated, Any

from fastapi import APIRouter, Response

from clickhouse_byoc.server.api.access import OrganizationAccess, on_organization, on_service
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.identity.permissions import Permission

ORGANIZATION = "/organizations/{organization_id}"
SERVICE = f"{ORGANIZATION}/services/{{service_id}}"
WRITES = ("POST", "PUT", "PATCH", "DELETE")
EMPTY_PAGE = {"limit": 100, "totalCount": 0, "nextCursor": None}


@dataclass(frozen=True, kw_only=True)
class Empty:
    """A resource that can be read, but holds nothing."""

    feature: str
    path: str
    view: Permission | None = None
    result: Any = field(default_factory=list)
    page: Mapping[str, Any] = field(default_factory=dict)


EMPTY = (
    Empty(
        feature="Snapshots",
        path=f"{SERVICE}/snapshots",
        view=Permission.VIEW_SNAPSHOTS,
        page=EMPTY_PAGE,
    ),
    Empty(
        feature="Snapshots",
        path=f"{SERVICE}/snapshotConfiguration",
        view=Permission.VIEW_SNAPSHOTS,
        result={"enabled": False},
    ),
    Empty(
        feature="Replica aware routing",
        path=f"{SERVICE}/replicaAwareRouting",
        view=Permission.VIEW_SERVICE,
        result={"httpEnabled": False, "nativeEnabled": False},
    ),
    Empty(
        feature="Query API endpoints",
        path=f"{SERVICE}/query-api-endpoints",
        view=Permission.VIEW_QUERY_ENDPOINTS,
        page=EMPTY_PAGE,
    ),
    Empty(
        feature="Saved queries",
        path=f"{SERVICE}/saved-queries",
        view=Permission.VIEW_SERVICE,
        page=EMPTY_PAGE,
    ),
    Empty(
        feature="Notifications",
        path=f"{ORGANIZATION}/notifications",
        page={"limit": 100, "nextCursor": None},
    ),
    Empty(
        feature="Notifications",
        path=f"{ORGANIZATION}/notificationTypes",
        view=Permission.VIEW,
    ),
    Empty(
        feature="Billing",
        path=f"{ORGANIZATION}/creditBalances",
        view=Permission.VIEW_BILLING,
        result={"totalRemainingCredits": 0, "balances": []},
    ),
    Empty(
        feature="Billing",
        path=f"{ORGANIZATION}/activeBalances",
        view=Permission.VIEW_BILLING,
        result={"totalRemainingPrepaidCredits": 0, "prepaidBalances": []},
    ),
    Empty(
        feature="Private endpoints of an organization",
        path=f"{ORGANIZATION}/privateEndpointConfig",
        view=Permission.VIEW,
        result={"endpointServiceId": ""},
    ),
)


@dataclass(frozen=True, kw_only=True)
class Absent:
    """A resource that nobody can have created. Reading it is answered with 404."""

    feature: str
    path: str
    view: Permission


ABSENT = (
    Absent(
        feature="Snapshots",
        path=f"{SERVICE}/snapshots/{{id}}",
        view=Permission.VIEW_SNAPSHOTS,
    ),
    Absent(
        feature="Backups in your own bucket",
        path=f"{SERVICE}/backupBucket",
        view=Permission.VIEW_BACKUPS,
    ),
    Absent(
        feature="Query API endpoints",
        path=f"{SERVICE}/query-api-endpoints/{{id}}",
        view=Permission.VIEW_QUERY_ENDPOINTS,
    ),
    Absent(
        feature="Saved queries",
        path=f"{SERVICE}/saved-queries/{{id}}",
        view=Permission.VIEW_SERVICE,
    ),
)

PRODUCTS = {
    "This operation of ClickPipes": (f"{SERVICE}/clickpipes",),
    "Scaling of database ClickPipes": (f"{SERVICE}/clickpipesCdcScaling",),
    "A reverse private endpoint": (f"{SERVICE}/clickpipesReversePrivateEndpoints",),
    "ClickStack": (f"{SERVICE}/clickstack",),
    "Postgres": (f"{ORGANIZATION}/postgres",),
    "User-defined functions": (f"{ORGANIZATION}/udfs", f"{ORGANIZATION}/udfUploads"),
}
"""Everything below these paths that has no route of its own is refused."""


def unavailable_error(feature: str) -> ApiError:
    return ApiError(Problem.FORBIDDEN, f"{feature} is not available in this organization")


def add_reading(router: APIRouter, row: Empty | Absent) -> None:
    router.add_api_route(row.path, reader(row), methods=["GET"])
    router.add_api_route(row.path, refusal(row.feature), methods=list(WRITES))


def reader(row: Empty | Absent) -> Callable[..., Response]:
    permissions = (row.view,) if row.view else ()
    guard = on_service if row.path.startswith(SERVICE) else on_organization
    dependency = guard(*permissions)

    def read(access: OrganizationAccess = dependency) -> Response:
        if isinstance(row, Absent):
            raise ApiError(Problem.NOT_FOUND, f"{row.feature}: nothing is configured.")
        return success(access.request, row.result, **row.page)

    return read


def refusal(feature: str) -> Callable[..., Response]:
    def refuse(_: Annotated[OrganizationAccess, on_organization()]) -> Response:
        raise unavailable_error(feature)

    return refuse


router = APIRouter()
for row in (*EMPTY, *ABSENT):
    add_reading(router, row)
for feature, paths in PRODUCTS.items():
    for path in paths:
        for below in (path, f"{path}/{{rest:path}}"):
            router.add_api_route(below, refusal(feature), methods=["GET", *WRITES])
