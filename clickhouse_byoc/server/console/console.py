"""The console as a separate application, next to the API."""

from __future__ import annotations

from typing import cast
from urllib.parse import quote

from fastapi import FastAPI, Request
from fastapi.exceptions import RequestValidationError
from starlette.exceptions import HTTPException
from starlette.responses import HTMLResponse, RedirectResponse, Response
from starlette.types import ASGIApp

from clickhouse_byoc.server.api.bodies import describe_errors
from clickhouse_byoc.server.console.page import Page
from clickhouse_byoc.server.console.pages import ROUTERS
from clickhouse_byoc.server.console.public_api import RefusedError
from clickhouse_byoc.server.console.rendering import render_template
from clickhouse_byoc.server.console.static_files import static_files


def create_console(api: ASGIApp) -> FastAPI:
    console = FastAPI(openapi_url=None)
    console.state.api = api
    console.mount("/static", static_files(), name="static")
    for router in ROUTERS:
        console.include_router(router)
    console.add_exception_handler(RefusedError, show_failure)
    console.add_exception_handler(HTTPException, show_failure)
    console.add_exception_handler(RequestValidationError, show_failure)
    console.add_exception_handler(Exception, show_failure)  # the API's application logs it
    return console


async def show_failure(request: Request, error: Exception) -> Response:
    status, text = explain(error, request.state.request_id)
    if status == 401:
        return RedirectResponse(f"/sign-in?next={quote(request.url.path)}", 303)
    if opened := getattr(request.state, "page", None):  # the menu stays, so that people can go on
        return cast(Page, opened).render("refused.html", status=status, code=status, text=text)
    return HTMLResponse(render_template("failure.html", code=status, text=text), status)


def explain(error: Exception, request_id: str) -> tuple[int, str]:
    """The message of an unexpected error is never shown, because it may contain anything."""
    match error:
        case RefusedError():
            return error.status, error.text
        case HTTPException() if error.status_code not in (404, 405):
            return error.status_code, error.detail
        case RequestValidationError() if all(each["loc"][0] != "path" for each in error.errors()):
            return 400, describe_errors(error.errors())
        case HTTPException() | RequestValidationError():
            return 404, "There is no such page."
    return 500, f"An unexpected error occurred. The server's log has the details: {request_id}"
