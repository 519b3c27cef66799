"""SQL over the API, for keys that a service's query endpoint allows and for signed-in users.

The statement is in the body, as JSON. Or it is in the parameter `sql`, and the body has the rows of
an INSERT, which are passed on as they arrive. `role=sql_console_read_only` asks for fewer rights
than the caller has, `most_rows` for the beginning of a result, and `download` for a file.
"""

from __future__ import annotations

import re
from dataclasses import dataclass, replace
from uuid import UUID, uuid4

from fastapi import APIRouter, Request, Response
from pydantic import Field, ValidationError
from starlette.concurrency import run_in_threadpool
from starlette.requests import ClientDisconnect

from clickhouse_byoc.operations.cluster import Cluster
from clickhouse_byoc.operations.services.view import service_view
from clickhouse_byoc.operations.sql.console import Console, ConsoleRole, find_console
from clickhouse_byoc.server.api.access import (
    Access,
    plane_of,
    refuse_gain_by_drill,
    unlimited_access,
)
from clickhouse_byoc.server.api.bodies import Body, describe_errors
from clickhouse_byoc.server.api.describing import describe
from clickhouse_byoc.server.api.openapi.run_sql import RUN_OPERATION
from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.api.query_exchange import Query, QueryResponse
from clickhouse_byoc.server.api.query_files import FILE_KINDS, FileKind
from clickhouse_byoc.server.api.responses import json_response
from clickhouse_byoc.server.clusters.clusters import KnownService
from clickhouse_byoc.server.database.tables.organization import ActorKind
from clickhouse_byoc.server.database.tables.query_endpoint import QueryEndpoint
from clickhouse_byoc.server.identity.creators import at_query_endpoint
from clickhouse_byoc.server.identity.permissions import Permission
from clickhouse_byoc.server.services.service_state import ServiceState, state_inputs, state_of
from clickhouse_byoc.sql.session import only_reads

RUN = "/service/{service_id}/run"
WAKE = "wake-service"
MAX_STATEMENT_BYTES = 16 * 1024**2
ASLEEP = {
    ServiceState.IDLE: "Confirm wake service",
    ServiceState.STOPPED: "Service is stopped",
    ServiceState.STOPPING: "Service is stopped",
}
"""Clients match on these texts."""
NEVER_SERVES = (ServiceState.PROVISIONING, ServiceState.FAILED, ServiceState.TERMINATING)
NOT_SETTINGS = re.compile(
    "query|query_id|user|password|role|quota_key|database|default_format|(de)?compress"
    "|session_(id|check|timeout)|close_session"
)
"""Other parameters of ClickHouse's HTTP interface."""

router = APIRouter()


class RunBody(Body):
    sql: str
    database: str | None = None
    run_id: str | None = None
    settings: dict[str, str] = Field(default_factory=dict)

    verbatim = ("sql", "settings")


@dataclass(frozen=True, kw_only=True)
class Admission:
    service: KnownService
    role: ConsoleRole


@router.options(RUN, include_in_schema=False)
def preflight(request: Request, service_id: UUID) -> Response:
    """Browsers send preflight requests without a key."""
    return Response(status_code=204, headers=cors(request, endpoint_of(request, service_id)))


@router.post(RUN)
@describe("Run SQL", added=True, more=RUN_OPERATION)
async def run(request: Request, service_id: UUID) -> Response:
    """Runs one statement, and sends the result as ClickHouse produces it. The service's query
    endpoint must list an API key, whose creator limits it. People need `sql-console-readonly`, and
    to write `sql-console-admin`."""
    access = await run_in_threadpool(unlimited_access, request)
    endpoint = await run_in_threadpool(endpoint_of, request, service_id)
    # A session works only from the console's own pages, under whichever name it was opened.
    allowed = cors(request, endpoint) if access.caller.kind is ActorKind.KEY else {}
    admission = await run_in_threadpool(admit, access, service_id, endpoint)
    if request.query_params.get("role") == ConsoleRole.READ_ONLY:
        admission = replace(admission, role=ConsoleRole.READ_ONLY)
    state = state_of(state_inputs(admission.service.spec, admission.service.status))
    text = ASLEEP.get(state)
    if text and not (state is ServiceState.IDLE and request.headers.get(WAKE)):
        return json_response({"data": text}, 206, allowed)
    if state in NEVER_SERVES:
        problem = f"The service is not running. Current state: {state}"
        raise ApiError(Problem.FAILED_DEPENDENCY, problem)

    def find() -> tuple[Cluster, Console]:
        cluster = access.plane.clusters.cluster(admission.service.infrastructure)
        return cluster, find_console(
            cluster, service_view(admission.service.document), admission.role
        )

    return QueryResponse(request=request, find=find, query=await read_query(request), cors=allowed)


def endpoint_of(request: Request, service_id: UUID) -> QueryEndpoint | None:
    with plane_of(request).database.read() as session:
        return session.get(QueryEndpoint, service_id)


def admit(access: Access, service_id: UUID, endpoint: QueryEndpoint | None) -> Admission:
    caller, clusters = access.caller, access.plane.clusters
    found = ((each, clusters.service(each, service_id)) for each in caller.policies)
    organization_id, service = next((each for each in found if each[1]), (None, None))
    if service is None or organization_id is None:
        raise ApiError(Problem.FORBIDDEN, f"You have no access to the service {service_id}.")
    writes = True
    if caller.kind is ActorKind.KEY:
        if endpoint is None or str(caller.id) not in endpoint.key_ids:
            raise ApiError(
                Problem.FORBIDDEN, "The service's query endpoint does not allow this key."
            )
        policies = at_query_endpoint(caller.policies[organization_id], organization_id, service_id)
        caller = replace(caller, policies={organization_id: policies})
        writes = ConsoleRole.ADMIN in endpoint.roles
    if not caller.may(Permission.VIEW_SERVICE, organization_id, service_id):
        raise ApiError(Problem.FORBIDDEN, f"You have no access to the service {service_id}.")
    if not caller.may(Permission.SQL_READ, organization_id, service_id):
        raise ApiError(Problem.FORBIDDEN, f"The permission {Permission.SQL_READ} is required.")
    refuse_gain_by_drill(caller, service)
    writes = writes and caller.may(Permission.SQL_ADMIN, organization_id, service_id)
    return Admission(service=service, role=ConsoleRole.ADMIN if writes else ConsoleRole.READ_ONLY)


def cors(request: Request, endpoint: QueryEndpoint | None) -> dict[str, str]:
    """Raises ApiError for an origin that is not allowed: its request could change data."""
    origin = request.headers.get("origin")
    if origin is None or origin == plane_of(request).settings.public_url:
        return {}
    origins = [each.strip() for each in (endpoint.allowed_origins if endpoint else "").split(",")]
    if not {"*", origin, re.sub("^https?://", "", origin)}.intersection(origins):
        raise ApiError(Problem.FORBIDDEN, f"The query endpoint does not allow {origin}.")
    return {
        "Access-Control-Allow-Origin": origin,
        "Access-Control-Allow-Methods": "POST",
        "Access-Control-Allow-Headers": "authorization, content-type, x-service-type,"
        f" auth-provider, {WAKE}",
        "Access-Control-Max-Age": "600",
        "Vary": "Origin",
    }


async def read_query(request: Request) -> Query:
    given = request.query_params
    in_url = given.get("sql")
    asked = RunBody(sql=in_url) if in_url is not None else await read_body(request)
    if other := next(filter(NOT_SETTINGS.fullmatch, asked.settings), None):
        raise ApiError(Problem.BAD_REQUEST, f"settings: {other!r} is not a setting of queries.")
    parameters = asked.settings | {"default_format": given.get("format", "JSONEachRow")}
    if database := given.get("database") or asked.database:
        parameters["database"] = database
    if most_rows := given.get("most_rows"):
        parameters |= cut_to(most_rows)
    file = file_kind(given["download"], asked.sql) if "download" in given else None
    return Query(
        sql=asked.sql.encode(),
        parameters=parameters | file.parameters if file else parameters,
        query_id=query_id(given.get("query_id")),
        rows=in_url is not None,
        file=file,
    )


def file_kind(name: str, sql: str) -> FileKind:
    if name not in FILE_KINDS:
        problem = f"download: {name!r} is not one of {', '.join(FILE_KINDS)}."
        raise ApiError(Problem.BAD_REQUEST, problem)
    if not only_reads(sql.encode()):
        problem = "sql: Only the result of a statement that reads can be downloaded."
        raise ApiError(Problem.BAD_REQUEST, problem)
    return FILE_KINDS[name]


def query_id(chosen: str | None) -> str:
    try:
        return str(uuid4() if chosen is None else UUID(chosen))
    except ValueError:
        raise ApiError(Problem.BAD_REQUEST, f"query_id: {chosen!r} is not a UUID.") from None


def cut_to(most_rows: str) -> dict[str, str]:
    """Settings that end a result early, without an error. It may have a few more rows."""
    if not most_rows.isdecimal():
        raise ApiError(Problem.BAD_REQUEST, f"most_rows: {most_rows!r} is not a whole number.")
    return {
        "max_result_rows": most_rows,
        "max_block_size": most_rows,
        "result_overflow_mode": "break",
        # A failure is then an error with only its message, never the end of some rows.
        "wait_end_of_query": "1",
        "http_write_exception_in_output_format": "0",
    }


async def read_body(request: Request) -> RunBody:
    text = b""
    try:
        async for chunk in request.stream():
            text += chunk
            if len(text) > MAX_STATEMENT_BYTES:
                problem = "The statement is too long. Send rows in the body, and `sql` in the URL."
                raise ApiError(Problem.BAD_REQUEST, problem)
        return RunBody.model_validate_json(text)
    except ValidationError as error:
        is_json = error.errors()[0]["type"] != "json_invalid"
        problem = describe_errors(error.errors()) if is_json else "The body is not valid JSON."
        raise ApiError(Problem.BAD_REQUEST, problem) from None
    except ClientDisconnect:
        raise ApiError(Problem.BAD_REQUEST, "The client left.") from None
