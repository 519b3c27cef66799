"""Answers a form of a service's page: with a redirect, or with the page and the refusal."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from typing import Any

from fastapi import APIRouter
from starlette.responses import Response

from clickhouse_byoc.server.console.pages.service import ServicePage, ServicePageDep
from clickhouse_byoc.server.console.public_api import RefusedError
from clickhouse_byoc.server.console.resending import remember_form


async def submit(
    shown: ServicePage,
    send: Callable[[], Awaitable[Any]],
    *,
    then: str,
    notice: str = "saved",
    or_show: Callable[..., Awaitable[Response]],
    **values: Any,
) -> Response:
    """`then` is the page that follows, below the service. A form with `parts.once()` is sent on
    only once. Its path must not be below that of another such form, whose cookie would hide its
    own."""
    page = shown.page
    if page.is_resent:
        return page.redirect(shown.path + then, "resent")
    try:
        await send()
    except RefusedError as refused:
        return await or_show(shown, error=refused.text, status=refused.status, **values)
    response = page.redirect(shown.path + then, notice)
    if page.fingerprint:
        remember_form(page.request, response, page.fingerprint)
    return response


def lead_back(router: APIRouter, *form_paths: str, to: str) -> None:
    """The answer of a form stays at the form's address, which people reload or open again."""

    async def redirect(shown: ServicePageDep) -> Response:
        return shown.page.redirect(shown.path + to)

    for path in form_paths:
        router.add_api_route(path, redirect)
