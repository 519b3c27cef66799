"""Signing in and out. The API sets the cookie, and this passes it on."""

from __future__ import annotations

from fastapi import APIRouter, Request
from starlette.responses import HTMLResponse, RedirectResponse, Response

from clickhouse_byoc.server.console.forms import FormDep
from clickhouse_byoc.server.console.page import api_of
from clickhouse_byoc.server.console.public_api import RefusedError
from clickhouse_byoc.server.console.rendering import render_template
from clickhouse_byoc.server.identity.passwords import SHORTEST_PASSWORD

router = APIRouter()


@router.get("/")
async def home(request: Request) -> Response:
    """An organization without infrastructure starts in the wizard."""
    api = api_of(request)
    me = await api.get("/whoami")
    if not me["organizations"]:
        raise RefusedError(403, "You are not a member of an organization. Ask for an invitation.")
    path = f"/organizations/{me['organizations'][0]['organizationId']}"
    organization = await api.find(path)
    is_new = organization is not None and not organization["byocConfig"]
    return RedirectResponse(f"{path}/infrastructure/new" if is_new else f"{path}/services")


@router.get("/sign-in")
async def sign_in_page(request: Request, next: str = "/") -> Response:
    return await form(request, next)


async def form(request: Request, next: str, email: str = "", error: str = "") -> Response:
    options = await api_of(request).auth("options")
    shown = {"next": own_path(next), "email": email, "error": error, "options": options}
    return HTMLResponse(render_template("sign_in.html", **shown), 401 if error else 200)


@router.post("/sign-in")
async def sign_in(request: Request, sent: FormDep) -> Response:
    email, target = sent.get("email", ""), own_path(sent.get("next", "/"))
    try:
        cookies = await api_of(request).sign_in(email, sent.get("password", ""))
    except RefusedError as refused:
        return await form(request, target, email, refused.text)
    return redirect(target, cookies)


@router.get("/sign-in/open-id")
async def return_from_provider(request: Request) -> Response:
    try:
        target, cookies = await api_of(request).return_from_provider(request.url.query)
    except RefusedError as refused:
        return await form(request, "/", error=refused.text)
    return redirect(target, cookies)


@router.post("/sign-out")
async def sign_out(request: Request) -> Response:
    return redirect("/sign-in", await api_of(request).sign_out())


@router.get("/join")
async def join_page(request: Request, token: str) -> Response:
    return await join_form(request, token)


async def join_form(request: Request, token: str, name: str = "", error: str = "") -> Response:
    api = api_of(request)
    shown = {
        "invitation": await api.auth("invitation", token=token),
        "options": await api.auth("options"),
        "token": token,
        "name": name,
        "shortest": SHORTEST_PASSWORD,
        "error": error,
    }
    return HTMLResponse(render_template("join.html", **shown), 400 if error else 200)


@router.post("/join")
async def join(request: Request, sent: FormDep) -> Response:
    token, name = sent.get("token", ""), sent.get("name", "")
    try:
        cookies = await api_of(request).join(token, name, sent.get("password", ""))
    except RefusedError as refused:
        return await join_form(request, token, name, refused.about({401: "password"}))
    return redirect("/", cookies)


def redirect(target: str, cookies: list[str]) -> Response:
    response = RedirectResponse(target, 303)
    for cookie in cookies:
        response.headers.append("set-cookie", cookie)
    return response


def own_path(target: str) -> str:
    """Accepts only paths of this console, so that no link leads elsewhere after signing in."""
    return target if target.startswith("/") and not target.startswith(("//", "/\\")) else "/"
