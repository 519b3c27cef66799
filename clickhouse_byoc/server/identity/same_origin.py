"""Refuses requests that another website makes with the cookies of a person who is signed in."""

from __future__ import annotations

import hmac
from urllib.parse import urlsplit

from starlette.requests import Request

from clickhouse_byoc.server.api.problems import ApiError, Problem
from clickhouse_byoc.server.identity.sessions import form_token

READING = frozenset(("GET", "HEAD", "OPTIONS"))
FORM_HEADER = "X-Form-Token"


def refuse_other_sites(request: Request, session_token: str, public_url: str) -> None:
    """Checks a request with a session cookie. One that changes something needs the form token."""
    if request.method in READING:
        return
    refuse_other_origins(request, public_url)
    given = request.headers.get(FORM_HEADER, "")
    if not hmac.compare_digest(given.encode(), form_token(session_token).encode()):
        raise ApiError(Problem.FORBIDDEN, f"The header {FORM_HEADER} is missing or wrong.")


def refuse_other_origins(request: Request, public_url: str) -> None:
    """Browsers send one of the two headers; other clients neither, and nobody can abuse their
    cookies."""
    if site := request.headers.get("sec-fetch-site"):
        allowed = site == "same-origin"
    elif origin := request.headers.get("origin"):
        host = urlsplit(origin).netloc
        allowed = host in (request.headers.get("host"), urlsplit(public_url).netloc)
    else:
        allowed = True
    if not allowed:
        raise ApiError(Problem.FORBIDDEN, "The request comes from another website.")
