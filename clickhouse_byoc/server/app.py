"""The web application of the control plane."""

from __future__ import annotations

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from http import HTTPMethod

import structlog
from fastapi import FastAPI, Request, Response
from fastapi.exceptions import RequestValidationError
from starlette.concurrency import run_in_threadpool
from starlette.exceptions import HTTPException

from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.server.api import (
    access_requests,
    activities,
    backups,
    bill,
    costs,
    health,
    infrastructure_drafts,
    infrastructures,
    keys,
    logs,
    members,
    metrics,
    organizations,
    profiles,
    queries,
    quotas,
    restores,
    roles,
    sign_in,
    storage,
    table_restores,
    unavailable,
    verdicts,
)
from clickhouse_byoc.server.api.bodies import describe_errors
from clickhouse_byoc.server.api.openapi import routes as openapi
from clickhouse_byoc.server.api.openapi.document import ApiDescription
from clickhouse_byoc.server.api.pipes import routes as pipes
from clickhouse_byoc.server.api.problems import ApiError, Problem, to_api_error
from clickhouse_byoc.server.api.rate_limit import RateLimiter
from clickhouse_byoc.server.api.responses import failure
from clickhouse_byoc.server.api.services import access as service_access
from clickhouse_byoc.server.api.services import (
    connection,
    maintenance,
    saved_queries,
    users,
    versions,
)
from clickhouse_byoc.server.api.services import creation as service_creation
from clickhouse_byoc.server.api.services import lifecycle as services
from clickhouse_byoc.server.api.services import queries as service_queries
from clickhouse_byoc.server.api.services import scaling as service_scaling
from clickhouse_byoc.server.api.services import settings as service_settings
from clickhouse_byoc.server.api.services import status as service_status
from clickhouse_byoc.server.api.visibility import without_hidden_names
from clickhouse_byoc.server.body_limit import BodyLimit
from clickhouse_byoc.server.console.console import create_console
from clickhouse_byoc.server.control_plane import ControlPlane
from clickhouse_byoc.server.request_log import RequestLog
from clickhouse_byoc.server.standard_headers import StandardHeaders

ROUTERS = (
    services.router,  # first, because clients ask it most
    service_creation.router,
    organizations.router,
    access_requests.router,
    quotas.router,
    activities.router,
    members.router,
    roles.router,
    keys.router,
    infrastructures.router,
    infrastructure_drafts.router,
    profiles.router,
    backups.router,
    restores.router,
    table_restores.router,
    storage.router,
    pipes.router,
    metrics.router,
    verdicts.router,
    service_status.router,
    logs.router,
    service_queries.router,
    saved_queries.router,
    users.router,
    costs.router,
    bill.router,
    service_scaling.router,
    service_settings.router,
    service_access.router,
    connection.router,
    maintenance.router,
    versions.router,
    openapi.router,
    unavailable.router,
)
UNVERSIONED = (health.router, queries.router, sign_in.router)
SERVED = (*(("/v1", each) for each in ROUTERS), *(("", each) for each in UNVERSIONED))
"""Each router with its prefix."""
DESCRIPTION = ApiDescription(SERVED)
API_PREFIXES = ("/v1", "/auth", "/service", health.PATH)
"""All other paths belong to the console, which answers in HTML."""
EVERY_METHOD = [each.value for each in HTTPMethod]
HTTP_PROBLEMS = {404: Problem.NOT_FOUND, 405: Problem.NOT_FOUND}
log = structlog.get_logger("server")


def create_app(plane: ControlPlane) -> FastAPI:
    @asynccontextmanager
    async def lifespan(_: FastAPI) -> AsyncIterator[None]:
        plane.start()
        yield
        plane.stop()

    app = FastAPI(lifespan=lifespan, openapi_url=None, redirect_slashes=False)
    app.state.plane = plane
    app.state.rate_limiter = RateLimiter(plane.settings.rate_limit)
    app.state.description = DESCRIPTION
    for prefix, router in SERVED:
        app.include_router(router, prefix=prefix)
    app.add_middleware(BodyLimit)
    for prefix in API_PREFIXES:
        app.add_route(prefix, no_such_operation, EVERY_METHOD)
        app.add_route(prefix + "/{rest:path}", no_such_operation, EVERY_METHOD)
    app.mount("", create_console(app))
    app.add_middleware(RequestLog)
    app.add_middleware(StandardHeaders)
    app.add_exception_handler(ApiError, answer_error)
    app.add_exception_handler(OperationError, answer_error)
    app.add_exception_handler(RequestValidationError, answer_error)
    app.add_exception_handler(HTTPException, answer_error)
    app.add_exception_handler(Exception, answer_unexpected)
    return app


async def no_such_operation(_: Request) -> Response:
    raise HTTPException(404)


async def answer_error(request: Request, error: Exception) -> Response:
    refusal = api_error(error)
    # An unknown name is only repeated. Masking it would tell a hidden one from others.
    if refusal.problem is not Problem.NOT_FOUND and hasattr(request.state, "access"):
        text = await run_in_threadpool(without_hidden_names, request.state.access, refusal.text)
        refusal = ApiError(refusal.problem, text, refusal.headers)
    return failure(request, refusal)


def api_error(error: Exception) -> ApiError:
    match error:
        case ApiError():
            return error
        case OperationError():
            return to_api_error(error)
        case RequestValidationError():
            return ApiError(Problem.BAD_REQUEST, describe_errors(error.errors()))
        case HTTPException(status_code=status) if status in HTTP_PROBLEMS:
            return ApiError(HTTP_PROBLEMS[status], "There is no such operation.")
        case HTTPException(detail=text):
            return ApiError(Problem.BAD_REQUEST, text)
    raise error


async def answer_unexpected(request: Request, error: Exception) -> Response:
    """The message is only logged, because it may contain anything."""
    log.error("request failed", path=request.url.path, exc_info=error)
    request_id = request.state.request_id
    return failure(
        request, ApiError(Problem.INTERNAL, f"The server's log has the details: {request_id}")
    )
