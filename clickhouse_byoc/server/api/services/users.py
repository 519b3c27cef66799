"""The database users of a service's warehouse."""

from __future__ import annotations

from typing import Annotated
from uuid import UUID

from fastapi import APIRouter, Depends, Response
from pydantic import Field

from clickhouse_byoc.contract.users import UserAccess
from clickhouse_byoc.operations.services.users import Users
from clickhouse_byoc.operations.services.view import service_view
from clickhouse_byoc.server.api.access import ServiceAccess, on_service
from clickhouse_byoc.server.api.answers import everyday as answers
from clickhouse_byoc.server.api.bodies import Body
from clickhouse_byoc.server.api.describing import describe
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.api.services.lifecycle import SERVICE
from clickhouse_byoc.server.identity.permissions import Permission

USERS = SERVICE + "/databaseUsers"

router = APIRouter()


def administrator(
    access: Annotated[ServiceAccess, on_service(Permission.SQL_ADMIN)],
) -> ServiceAccess:
    access.require_on_warehouse(Permission.SQL_ADMIN)
    return access


Administrator = Annotated[ServiceAccess, Depends(administrator)]


class NewDatabaseUser(Body):
    name: str
    access: UserAccess = UserAccess.READ_ONLY
    """`read-write` changes rows. `schema` also defines tables, and is no security boundary."""
    databases: list[str] = Field(default_factory=list, max_length=100)
    """Default: all, including later ones."""


@router.get(USERS)
@describe("List database users", list[answers.DatabaseUser], added=True)
def users(access: Annotated[ServiceAccess, on_service(Permission.SQL_READ)]) -> Response:
    """Includes those made with SQL. It does not wake the service."""
    return success(
        access.request, [answers.DatabaseUser.from_record(each) for each in users_of(access).all()]
    )


@router.post(USERS)
@describe("Create a database user", answers.UserWithPassword, added=True)
def create(access: Administrator, body: NewDatabaseUser) -> Response:
    """All services of the warehouse have it."""
    user, password = users_of(access).create(body.name, body.access, body.databases)
    after = {"user": user.name, "access": user.access, "databases": list(user.databases)}
    access.record("database_user_create", service_id=access.service_id, after=after)
    return success(access.request, answers.UserWithPassword.from_record(user, password=password))


@router.post(USERS + "/{database_user_id}/password")
@describe("Rotate the password of a database user", answers.UserWithPassword, added=True)
def rotate_password(access: Administrator, database_user_id: UUID) -> Response:
    """The old password ends at once."""
    user, password = users_of(access).rotate_password(str(database_user_id))
    changed = {"user": user.name}
    access.record("database_user_reset_password", service_id=access.service_id, after=changed)
    return success(access.request, answers.UserWithPassword.from_record(user, password=password))


@router.delete(USERS + "/{database_user_id}")
@describe("Drop a database user", added=True)
def drop(access: Administrator, database_user_id: UUID) -> Response:
    user = users_of(access).drop(str(database_user_id))
    access.record("database_user_delete", service_id=access.service_id, before={"user": user.name})
    return success(access.request)


def users_of(access: ServiceAccess) -> Users:
    cluster = access.plane.clusters.cluster(access.service.infrastructure)
    return Users(cluster=cluster, view=service_view(access.service.document))
