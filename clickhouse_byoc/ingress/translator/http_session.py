"""Sends requests to a replica over HTTP, with the login, session and settings of a client."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Mapping, Sequence
from contextlib import aclosing
from dataclasses import dataclass, replace
from urllib.parse import urlencode

import httpx2

from clickhouse_byoc.contract.ingress import MARK_HEADER
from clickhouse_byoc.contract.ports import HTTP_PORT
from clickhouse_byoc.ingress.translator.answers import MAX_ANSWER_BYTES, Answer, no_answer
from clickhouse_byoc.sql.context import Context, carries_to_questions
from clickhouse_byoc.sql.forms import (
    IN_BACKGROUND,
    QUESTION_TIMEOUT_S,
    VALUE_FORMAT,
    WHOLE_ANSWER,
    Copy,
    Form,
    Page,
    Question,
    Record,
)
from clickhouse_byoc.sql.refusals import EXCEPTION_CODE
from clickhouse_byoc.sql.typed_text import helper_id

Pairs = Sequence[tuple[bytes, bytes]]
DATABASE_HEADER = b"x-clickhouse-database"
QUESTION_HEADERS = (
    *(b"authorization", b"x-clickhouse-user", b"x-clickhouse-key", b"x-clickhouse-quota"),
    DATABASE_HEADER,
)
LOGIN_PARAMETERS = (b"user", b"password", b"quota_key", b"role")
COMPRESSION = (b"accept-encoding", b"compress", b"enable_http_compression")
BODY_FORMATS = (b"content-type", b"content-encoding", b"decompress")
CONNECT_TIMEOUT_S = 5
SAME_ID_IS_RUNNING, SAME_ID_PAUSES_S = "216", (0.01, 0.1, 0.5)


@dataclass(kw_only=True)
class HttpSession:
    transport: httpx2.AsyncBaseTransport
    address: str
    """Address of the client's replica, or of the service while it sleeps."""
    headers: Pairs
    """Names are in lower case."""
    parameters: Pairs
    attachment: bytes | None = None
    """A request body that is not the statement, such as external tables."""

    @property
    def in_session(self) -> bool:
        return bool(dict(self.parameters).get(b"session_id"))

    def pin(self, context: Context) -> None:
        """Makes every further request carry the context."""
        self.headers = without(self.headers, [DATABASE_HEADER])
        pinned = context.http_parameters(in_session=self.in_session)
        self.parameters = override(self.parameters, pinned)

    def on_replica(self, address: str) -> HttpSession:
        """Returns one with the same context, outside of the client's session."""
        kept = [pair for pair in self.parameters if not pair[0].startswith(b"session_")]
        return replace(self, address=address, parameters=override(kept, {"query_id": helper_id()}))

    async def send(self, form: Form, mark: str = "", cancel: asyncio.Event | None = None) -> Answer:
        """HTTP has no cancel: a client sends KILL QUERY, which the running step gets."""
        try:
            async with (
                asyncio.timeout(QUESTION_TIMEOUT_S if isinstance(form, Question) else None),
                aclosing(await self.start(form, mark)) as response,
            ):
                return await self.read(form, response)
        except (httpx2.HTTPError, TimeoutError) as error:
            return no_answer(self.address, type(error).__name__)

    async def start(self, form: Form, mark: str) -> httpx2.Response:
        if isinstance(form, Page):
            return await self.request("GET", form.text, [], b"")
        settings = {"wait_end_of_query": "1", **form.settings}  # so that headers show each error
        headers = self.headers
        parameters: Pairs = without(self.parameters, [IN_BACKGROUND])
        if isinstance(form, Question):
            headers = [*(p for p in headers if p[0] in QUESTION_HEADERS), *VALUE_FORMAT.items()]
            parameters = [pair for pair in parameters if is_needed(pair[0], form)]
            settings["query_id"] = helper_id()
        if isinstance(form, Record) or WHOLE_ANSWER.items() <= form.settings.items():
            headers, parameters = without(headers, COMPRESSION), without(parameters, COMPRESSION)
        headers = override(headers, {MARK_HEADER.decode(): mark}) if mark else headers
        parameters = override(parameters, settings)
        if self.attachment is None or isinstance(form, Question):
            headers, parameters = without(headers, BODY_FORMATS), without(parameters, BODY_FORMATS)
            return await self.post(headers, parameters, form.text)
        return await self.post(headers, [*parameters, (b"query", form.text)], self.attachment)

    async def read(self, form: Form, response: httpx2.Response) -> Answer:
        status = httpx2.codes.OK if isinstance(form, Page) else response.status_code
        answer, body = Answer(status=status, headers=response.headers), bytearray()
        is_wanted = not (answer.ok and isinstance(form, Record | Copy))
        async for chunk in response.aiter_raw():
            body += chunk if is_wanted else b""
            if len(body) > MAX_ANSWER_BYTES:
                return no_answer(self.address, "its answer is too long")
        return replace(answer, body=bytes(body))

    async def post(
        self, headers: Pairs, parameters: Pairs, body: bytes | AsyncIterator[bytes]
    ) -> httpx2.Response:
        """A server may still list the last step, whose id is the same, just after its answer."""
        target = f"/?{urlencode(parameters)}".encode()
        for pause_s in SAME_ID_PAUSES_S if isinstance(body, bytes) else ():
            response = await self.request("POST", target, headers, body)
            if response.headers.get(EXCEPTION_CODE) != SAME_ID_IS_RUNNING:
                return response
            await response.aclose()
            await asyncio.sleep(pause_s)
        return await self.request("POST", target, headers, body)

    async def request(
        self, method: str, target: bytes, headers: Pairs, body: bytes | AsyncIterator[bytes]
    ) -> httpx2.Response:
        url = httpx2.URL(scheme="http", host=self.address, port=HTTP_PORT)
        extensions = {"target": target, "timeout": {"connect": CONNECT_TIMEOUT_S}}
        return await self.transport.handle_async_request(
            httpx2.Request(method, url, headers=headers, content=body, extensions=extensions)
        )


def is_needed(parameter: bytes, question: Question) -> bool:
    if parameter.startswith(b"param_"):  # those of a native client can be too long for a URL
        return b"{" in question.text
    return parameter in LOGIN_PARAMETERS or carries_to_questions(parameter.decode("latin-1"))


def new_transport() -> httpx2.AsyncBaseTransport:
    """Keeps no connections: a stopping server would wait for them."""
    limits = httpx2.Limits(max_connections=None, max_keepalive_connections=0)
    return httpx2.AsyncHTTPTransport(limits=limits, verify=False)  # it speaks no TLS


def without(pairs: Pairs, names: Sequence[bytes]) -> list[tuple[bytes, bytes]]:
    return [pair for pair in pairs if pair[0] not in names]


def override(pairs: Pairs, values: Mapping[str, str | list[str]]) -> Pairs:
    added = [
        (name.encode(), each.encode())
        for name, value in values.items()
        for each in ([value] if isinstance(value, str) else value)
    ]
    return without(pairs, [name for name, _ in added]) + added
