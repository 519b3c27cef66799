"""Refuses request bodies that would fill the memory. They are read before authentication."""

from __future__ import annotations

import re

from starlette.exceptions import HTTPException
from starlette.types import ASGIApp, Message, Receive, Scope, Send

MAX_BODY_BYTES = 16 * 1024 * 1024
QUERY_PATH = re.compile("/service/[^/]+/run")
"""Its body is read after authentication. Rows are streamed, and a statement has its own limit."""


class BodyLimit:
    def __init__(self, app: ASGIApp) -> None:
        self.app = app

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if QUERY_PATH.fullmatch(scope.get("path", "")):
            await self.app(scope, receive, send)
            return
        received_bytes = 0

        async def counted() -> Message:
            nonlocal received_bytes
            message = await receive()
            received_bytes += len(message.get("body", b""))
            if received_bytes > MAX_BODY_BYTES:
                raise HTTPException(413, f"The body has more than {MAX_BODY_BYTES} bytes.")
            return message

        await self.app(scope, counted, send)
