"""Recognizes a form that the browser sends again because its answer was reloaded.

Most forms are answered with a redirect. Those whose answer has a secret or a result cannot be, as
it would have to be stored. They contain a random id (`parts.once()`), and a cookie remembers the
last ones that were sent, so that this works with any number of servers.
"""

from __future__ import annotations

import hashlib

from starlette.requests import Request
from starlette.responses import Response

FIELD = "once"
COOKIE = "byoc_sent"
MAX_REMEMBERED = 50


async def form_fingerprint(request: Request) -> str | None:
    """Covers all values: a form that was edited after going back is a new one."""
    form = await request.form()
    if FIELD not in form:
        return None
    return hashlib.sha256(repr(form.multi_items()).encode()).hexdigest()[:16]


def sent_fingerprints(request: Request) -> list[str]:
    return [each for each in request.cookies.get(COOKIE, "").split(".") if each]


def remember_form(request: Request, response: Response, fingerprint: str) -> None:
    """Each form has its own cookie, by its path."""
    kept = [*sent_fingerprints(request), fingerprint][-MAX_REMEMBERED:]
    response.set_cookie(COOKIE, ".".join(kept), path=request.url.path, httponly=True)
