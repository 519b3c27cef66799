"""Lets the API answer a browser directly. httpx2 would keep the whole answer in memory."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from urllib.parse import urlencode

import httpx2
from starlette.responses import PlainTextResponse, Response
from starlette.types import Message, Receive, Scope, Send

from clickhouse_byoc.server.console.public_api import error_text

CONNECTION = ("type", "asgi", "http_version", "scheme", "client", "server")
IN_OWN_FRAME = {
    "X-Frame-Options": "SAMEORIGIN",
    "Content-Security-Policy": "default-src 'none'; frame-ancestors 'self'",
}
STOPPED = "The service is stopped. Start it to run queries."


@dataclass(eq=False, kw_only=True)
class Relay(Response):
    """A POST to the API. A refusal becomes plain text, which the page reads from a frame."""

    path: str
    query: Mapping[str, str]
    request_headers: Mapping[str, str]
    content: bytes
    background: None = None

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        unread: list[Message] = [{"type": "http.request", "body": self.content}]
        status, refusal = 0, b""

        async def request() -> Message:
            return unread.pop() if unread else await receive()

        async def answer(message: Message) -> None:
            nonlocal status, refusal
            status = message.get("status", status)
            if status == httpx2.codes.OK:
                await send(message)
            else:
                refusal += message.get("body", b"")

        await scope["app"].state.api(self.scope_from(scope), request, answer)
        if status not in (0, httpx2.codes.OK):
            refused = httpx2.Response(status, content=refusal)
            text, status = (error_text(refused), status) if refused.is_error else (STOPPED, 409)
            await PlainTextResponse(text, status, IN_OWN_FRAME)(scope, receive, send)

    def scope_from(self, scope: Scope) -> Scope:
        headers = self.request_headers.items()
        return {name: scope[name] for name in CONNECTION if name in scope} | {
            "method": "POST",
            "path": self.path,
            "query_string": urlencode(self.query).encode(),
            "headers": [(name.lower().encode(), value.encode()) for name, value in headers],
        }
