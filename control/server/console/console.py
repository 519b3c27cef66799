"""The console as a separate application, next to the API."""

from __future__ import annotations

from pathlib import Path
from urllib.parse import quote

from fastapi import FastAPI, Request
from fastapi.exceptions import RequestValidationError
from starlette.exceptions import HTTPException
from starlette.responses import HTMLResponse, RedirectResponse, Response
from starlette.staticfiles import StaticFiles
from starlette.types import ASGIApp

from control.server.console.pages import ROUTERS
from control.server.console.public_api import RefusedError
from control.server.console.rendering import rendered

STATIC = Path(__file__).with_name("static")


def create_console(api: ASGIApp) -> FastAPI:
    console = FastAPI(openapi_url=None)
    console.state.api = api
    console.mount("/static", StaticFiles(directory=STATIC), name="static")
    for router in ROUTERS:
        console.include_router(router)
    console.add_exception_handler(RefusedError, show_failure)
    console.add_exception_handler(HTTPException, show_failure)
    console.add_exception_handler(RequestValidationError, show_failure)
    return console


async def show_failure(request: Request, error: Exception) -> Response:
    status, text = 404, "There is no such page."
    if isinstance(error, RefusedError):
        status, text = error.status, error.text
    if status == 401:
        return RedirectResponse(f"/sign-in?next={quote(request.url.path)}", 303)
    return HTMLResponse(rendered("failure.html", status=status, text=text), status)
