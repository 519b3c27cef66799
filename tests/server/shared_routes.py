"""FastAPI analyses each route on its first use, which takes longer than most tests."""

from fastapi import FastAPI
from starlette.routing import BaseRoute, Mount

from clickhouse_byoc.server.app import create_app
from clickhouse_byoc.server.control_plane import ControlPlane
from tests.server.openapi.answer_check import AnswerCheck

FIRST: dict[tuple[str, int], BaseRoute] = {}
"""Routes of the first application of this process, by their place. They hold no state."""


def app_of(plane: ControlPlane) -> FastAPI:
    """A new application with its own state, middleware and console. `state.differences` has
    what its answers and the OpenAPI document disagree on."""
    app = create_app(plane)
    app.state.differences = []
    app.add_middleware(AnswerCheck, differences=app.state.differences)
    share(app, "api")
    return app


def share(app: FastAPI, name: str) -> None:
    for number, route in enumerate(app.routes):
        if not isinstance(route, Mount):
            app.routes[number] = FIRST.setdefault((name, number), route)
        elif isinstance(route.app, FastAPI):
            share(route.app, f"{name}/{number}")
