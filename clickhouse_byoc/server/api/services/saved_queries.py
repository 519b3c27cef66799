"""The queries that a person keeps for a warehouse. Nobody else can read them."""

from __future__ import annotations

from typing import Annotated
from uuid import UUID

from fastapi import APIRouter, Response
from pydantic import Field, StringConstraints
from sqlalchemy import Select, select

from clickhouse_byoc.server.api.access import ServiceAccess, on_service
from clickhouse_byoc.server.api.answers import everyday as answers
from clickhouse_byoc.server.api.bodies import Body
from clickhouse_byoc.server.api.describing import describe
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.api.responses import success
from clickhouse_byoc.server.api.services.lifecycle import SERVICE
from clickhouse_byoc.server.database.tables.base import now
from clickhouse_byoc.server.database.tables.organization import ActorKind
from clickhouse_byoc.server.database.tables.saved_query import SavedQuery
from clickhouse_byoc.server.identity.permissions import Permission

SAVED = SERVICE + "/savedQueries"
MAX_QUERIES, MAX_CHARACTERS = 200, 20_000
Reader = Annotated[ServiceAccess, on_service(Permission.SQL_READ)]

router = APIRouter()


class QueryToSave(Body):
    name: Annotated[str, StringConstraints(strip_whitespace=True, min_length=1, max_length=100)]
    sql: str = Field(min_length=1, max_length=MAX_CHARACTERS)
    """It is stored as it is, so it should hold no password."""

    verbatim = ("sql",)


@router.get(SAVED)
@describe("List your saved queries", list[answers.SavedQuery], added=True)
def saved_queries(access: Reader) -> Response:
    """They belong to a person, so an API key has none."""
    with access.plane.database.read() as session:
        return success(access.request, [document(row) for row in session.scalars(own(access))])


@router.post(SAVED)
@describe("Save a query", answers.SavedQuery, added=True)
def save(access: Reader, body: QueryToSave) -> Response:
    """Replaces your query of the same name."""
    if access.caller.kind is ActorKind.KEY:
        raise ApiError(Problem.BAD_REQUEST, "Only people can save queries, API keys cannot.")
    if "\0" in body.sql:
        raise ApiError(Problem.BAD_REQUEST, "sql: must not contain the character U+0000.")
    with access.plane.database.write() as session:
        rows = {row.name: row for row in session.scalars(own(access))}
        if body.name not in rows and len(rows) >= MAX_QUERIES:
            raise ApiError(Problem.CONFLICT, f"You have {MAX_QUERIES} queries. Delete one first.")
        row = rows.get(body.name) or SavedQuery(
            organization_id=access.organization_id,
            person_id=access.caller.id,
            warehouse_id=access.service.warehouse_spec.uid,
            name=body.name,
        )
        row.sql, row.updated_at = body.sql, now()
        session.add(row)
        session.flush()
        return success(access.request, document(row))


@router.delete(SAVED + "/{saved_query_id}")
@describe("Delete a saved query", added=True)
def delete(access: Reader, saved_query_id: UUID) -> Response:
    with access.plane.database.write() as session:
        row = session.scalar(own(access).where(SavedQuery.id == saved_query_id))
        if row is None:
            raise ApiError(Problem.NOT_FOUND, f"You have no saved query {saved_query_id}.")
        session.delete(row)
    return success(access.request)


def own(access: ServiceAccess) -> Select[SavedQuery]:
    return (
        select(SavedQuery)
        .filter_by(
            organization_id=access.organization_id,
            person_id=access.caller.id,
            warehouse_id=access.service.warehouse_spec.uid,
        )
        .order_by(SavedQuery.name)
    )


def document(row: SavedQuery) -> answers.SavedQuery:
    return answers.SavedQuery.from_record(row)
