"""Sends queries to replicas over HTTP, as the user who sent a statement."""

from __future__ import annotations

import json
import uuid
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any
from urllib.parse import urlencode

import httpx

from clickhouse_byoc.contract.ingress import HELPER_QUERY, MARK_HEADER
from clickhouse_byoc.contract.ports import HTTP_PORT
from clickhouse_byoc.sql.mutations import SYNC_SETTINGS
from clickhouse_byoc.sql.refusals import EXCEPTION_CODE, NETWORK_ERROR, Form
from clickhouse_byoc.sql.typed_text import new_mark, result_record, text_record

Pairs = Sequence[tuple[bytes, bytes]]
DISPLAY_NAME = "X-ClickHouse-Server-Display-Name"
LOGIN_HEADERS = (b"authorization", b"x-clickhouse-user", b"x-clickhouse-key", b"x-clickhouse-quota")
LOGIN_PARAMETERS = (b"user", b"password", b"quota_key", b"role")
SESSION_HEADERS = (b"x-clickhouse-database",)
SESSION_PARAMETERS = (
    b"database",
    b"session_id",
    b"session_timeout",
    b"session_check",
    b"profile",
    *map(str.encode, SYNC_SETTINGS),
)
TIMEOUTS = httpx.Timeout(None, connect=5).as_dict()
ACCESS_DENIED = "497"
NOT_ADMITTED = ("192", "193", "194", "516", NETWORK_ERROR)
"""After these errors, another request would fail in the same way."""
COMPRESSION = (b"accept-encoding", b"compress", b"enable_http_compression")


@dataclass(frozen=True, kw_only=True)
class Answer:
    status: int
    headers: httpx.Headers
    body: bytes
    """The body as the server sent it, possibly compressed."""

    @property
    def ok(self) -> bool:
        return self.status == httpx.codes.OK and not self.code

    @property
    def code(self) -> str:
        return str(self.headers.get(EXCEPTION_CODE, ""))

    @property
    def text(self) -> str:
        return self.body.decode(errors="replace").strip()

    @property
    def reason(self) -> str:
        return self.text.partition("DB::Exception: ")[2] or self.text


SUCCESS = Answer(status=httpx.codes.OK, headers=httpx.Headers(), body=b"")


class StatementError(Exception):
    """The client gets this answer."""

    def __init__(self, answer: Answer) -> None:
        super().__init__(answer.code)
        self.answer = answer


def refusal(code: str, message: str, status: int = httpx.codes.BAD_REQUEST) -> StatementError:
    """Builds an error in the server's format, which clients parse."""
    headers = httpx.Headers({EXCEPTION_CODE: code, "Content-Type": "text/plain; charset=UTF-8"})
    body = f"Code: {code}. DB::Exception: {message}\n".encode()
    return StatementError(Answer(status=status, headers=headers, body=body))


@dataclass(kw_only=True)
class Trail:
    """What the query log has of one statement of a client."""

    typed: bytes
    mark: str = field(default_factory=new_mark)
    last_code: str | None = None
    """Of the last request that has the mark. None before the first."""


@dataclass(kw_only=True)
class Client:
    transport: httpx.AsyncBaseTransport
    address: str
    """Address of the client's replica, or of the service while it sleeps."""
    headers: Pairs
    """Names are in lower case."""
    parameters: Pairs
    attachment: bytes | None = None
    """A request body that is not the statement, such as external tables."""
    trail: Trail | None = None
    replica: str = field(default="", init=False)
    """Name of the replica that answered."""

    @property
    def query_parameters(self) -> Pairs:
        return [pair for pair in self.parameters if pair[0].startswith(b"param_")]

    def uncompressed(self, settings: Mapping[str, str]) -> Client:
        """Adds these settings, for a statement whose errors the translator has to read."""
        chosen = {name.encode(): value.encode() for name, value in settings.items()}
        kept = [pair for pair in self.parameters if pair[0] not in (*COMPRESSION, *chosen)]
        headers = [pair for pair in self.headers if pair[0] not in COMPRESSION]
        return replace(self, headers=headers, parameters=[*kept, *chosen.items()])

    def on_replica(self, address: str, database: str) -> Client:
        """Returns a client with the same user and settings, outside of the session."""
        plain = self.uncompressed({"database": database})
        kept = [p for p in plain.parameters if not p[0].startswith((b"session_", b"query_id"))]
        headers = [pair for pair in plain.headers if pair[0] not in SESSION_HEADERS]
        parameters = [*kept, helper_id()]
        return replace(plain, address=address, headers=headers, parameters=parameters, trail=None)

    async def run(self, form: Form) -> Answer:
        """Runs the client's own statement, or a translation of it."""
        trail = self.trail
        if trail and trail.last_code is None and form.text != trail.typed:
            await self.send(text_record(trail.typed))
        answer = await self.send(form)
        if trail:
            trail.last_code = answer.code
        return answer

    async def record_result(self, answer: Answer) -> None:
        """Adds it to the query log, unless the last request has had the same result."""
        if self.trail is None or answer.code in (self.trail.last_code, *NOT_ADMITTED):
            return
        if self.trail.last_code is None:
            await self.send(text_record(self.trail.typed))
        await self.send(result_record(answer.code))

    async def send(self, form: Form) -> Answer:
        """Sends it with all headers and parameters of the client."""
        headers = self.headers
        if self.trail:
            others = [pair for pair in headers if pair[0] != MARK_HEADER]
            headers = [*others, (MARK_HEADER, self.trail.mark.encode())]
        chosen = {name.encode(): value.encode() for name, value in form.settings.items()}
        chosen[b"wait_end_of_query"] = b"1"  # so that the status and the headers show each error
        parameters = [pair for pair in self.parameters if pair[0] not in chosen] + [*chosen.items()]
        if self.attachment is None:
            answer = await self.post(self.address, headers, parameters, form.text)
        else:
            parameters.append((b"query", form.text))
            answer = await self.post(self.address, headers, parameters, self.attachment)
        self.replica = answer.headers.get(DISPLAY_NAME, self.replica)
        return answer

    async def rows(self, query: bytes) -> list[dict[str, Any]]:
        """Runs our query in the client's session, with its query parameters."""
        headers = filter_pairs(self.headers, LOGIN_HEADERS + SESSION_HEADERS)
        parameters = filter_pairs(self.parameters, LOGIN_PARAMETERS + SESSION_PARAMETERS)
        parameters += self.query_parameters
        body = query + b" FORMAT JSONEachRow"
        answer = await self.post(self.address, headers, [*parameters, helper_id()], body)
        if not answer.ok:
            raise StatementError(answer)
        self.replica = answer.headers.get(DISPLAY_NAME, self.replica)
        return [json.loads(line) for line in answer.text.split("\n") if line]

    async def ask(self, address: str, query: str, settings: Mapping[str, int]) -> Answer:
        """Runs our query on any replica, outside of the client's session."""
        parameters = [
            *filter_pairs(self.parameters, LOGIN_PARAMETERS),
            *self.query_parameters,
            helper_id(),
        ]
        parameters += [(name.encode(), b"%d" % value) for name, value in settings.items()]
        headers = filter_pairs(self.headers, LOGIN_HEADERS)
        return await self.post(address, headers, parameters, query.encode())

    async def post(self, address: str, headers: Pairs, parameters: Pairs, body: bytes) -> Answer:
        request = httpx.Request(
            "POST",
            httpx.URL(scheme="http", host=address, port=HTTP_PORT),
            headers=headers,
            content=body,
            extensions={"target": f"/?{urlencode(parameters)}".encode(), "timeout": TIMEOUTS},
        )
        try:
            response = await self.transport.handle_async_request(request)
            content = b"".join([chunk async for chunk in response.aiter_raw()])
        except httpx.HTTPError as error:
            message = f"The connection to the replica at {address} failed ({type(error).__name__})."
            return refusal(NETWORK_ERROR, message, httpx.codes.BAD_GATEWAY).answer
        return Answer(status=response.status_code, headers=response.headers, body=content)


def new_transport() -> httpx.AsyncBaseTransport:
    """Keeps no connections: a stopping server would wait for them."""
    limits = httpx.Limits(max_connections=None, max_keepalive_connections=0)
    return httpx.AsyncHTTPTransport(limits=limits, verify=False)  # it speaks no TLS


def filter_pairs(pairs: Pairs, names: Sequence[bytes]) -> list[tuple[bytes, bytes]]:
    return [pair for pair in pairs if pair[0] in names]


def helper_id() -> tuple[bytes, bytes]:
    return b"query_id", f"{HELPER_QUERY}{uuid.uuid4()}".encode()
