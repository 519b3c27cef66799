"""Passes a query to a service and its result back, without keeping either in memory."""

from __future__ import annotations

import contextlib
import json
import re
import threading
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field, replace
from typing import TypeVar
from urllib.parse import urlencode

import anyio
import httpx2
import structlog
from anyio import CapacityLimiter, from_thread, to_thread
from starlette.requests import Request
from starlette.responses import Response
from starlette.types import Message, Receive, Scope, Send

from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.cluster import Cluster
from clickhouse_byoc.operations.sql.console import Console, post
from clickhouse_byoc.operations.sql.steps import Parameters, StepSender, response_of
from clickhouse_byoc.operations.sql.target import Target, client_for
from clickhouse_byoc.server.api.problems import ApiError, Problem, to_api_error
from clickhouse_byoc.server.api.query_files import FileKind
from clickhouse_byoc.server.api.responses import failure
from clickhouse_byoc.sql.deduplication import missing_settings
from clickhouse_byoc.sql.forms import Form, Reply, StepError
from clickhouse_byoc.sql.limits import MAX_STATEMENT_BYTES
from clickhouse_byoc.sql.recognition import needs_steps
from clickhouse_byoc.sql.refusals import EXCEPTION_CODE, SCHEMA_VERBS, next_form
from clickhouse_byoc.sql.statement import first_word

MAX_QUERIES = 200
"""Concurrent queries in each server process. Additional ones wait."""
CLOSE_TIMEOUT_S = 5
"""After this time, the connection is closed in the background when its read returns."""
FORWARDED_HEADERS = (
    "content-type",
    "content-encoding",
    "x-clickhouse-query-id",
    "x-clickhouse-format",
    "x-clickhouse-summary",
)
JSON_EXCEPTION = re.compile(r'"exception": ?("Code: (?:[^"\\\n]|\\.)*+")\s*}\s*]?$')
ENDS_WITH_CLIENT = {"cancel_http_readonly_queries_on_client_close": "1"}

log = structlog.get_logger("server")
Result = TypeVar("Result")


@dataclass(frozen=True, kw_only=True)
class Query:
    sql: bytes
    parameters: dict[str, str]
    query_id: str
    rows: bool = False
    """The body of the request follows the statement."""
    file: FileKind | None = None


class ClientLeftError(Exception):
    pass


@dataclass(eq=False, kw_only=True)
class QueryResponse(Response):
    """Cancels the query if the client disconnects."""

    request: Request
    find: Callable[[], tuple[Cluster, Console]]
    query: Query
    cors: dict[str, str]
    background: None = None
    _client: httpx2.Client | None = field(default=None, init=False)
    _found: tuple[Cluster, Console] | None = field(default=None, init=False)
    _answered: bool = field(default=False, init=False)
    """The client has the complete response and may disconnect."""
    _abandoned: bool = field(default=False, init=False)
    _in_use: threading.Lock = field(default_factory=threading.Lock, init=False)

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """The watch begins when the request has been read."""
        self.receive = receive
        self.was_read = anyio.Event()
        if not self.query.rows:
            self.was_read.set()
        limiter = limiter_of(self.request)
        async with limiter, anyio.create_task_group() as tasks:
            tasks.start_soon(self.watch, tasks.cancel_scope)
            try:
                await self.exchange(scope, send)
                tasks.cancel_scope.cancel()
            finally:
                with anyio.move_on_after(CLOSE_TIMEOUT_S, shield=True):
                    await self.use_connection(self.close)

    async def use_connection(self, function: Callable[[], Result]) -> Result:
        """Admits one thread at a time. If a TLS socket is closed while a cancelled thread reads,
        OpenSSL writes into the file that gets its descriptor next, such as the database.
        """

        def call() -> Result:
            with self._in_use:
                return function()

        return await in_thread(call)

    async def watch(self, exchange: anyio.CancelScope) -> None:
        await self.was_read.wait()
        while (await self.receive())["type"] != "http.disconnect":
            continue
        if self._answered:
            return
        self._abandoned = True
        with anyio.CancelScope(shield=True):
            await in_thread(self.kill)
        exchange.cancel()

    async def exchange(self, scope: Scope, send: Send) -> None:
        try:
            answer = await self.use_connection(self.open)
            refusal = format_error(answer, self.query.file)
            if not answer.is_success:
                refusal = await self.use_connection(lambda: query_error(answer))
        except ClientLeftError:
            return
        except OperationError as error:
            refusal = to_api_error(error)
        except httpx2.HTTPError as error:
            text = f"The service is not responding: {error or type(error).__name__}"
            refusal = ApiError(Problem.FAILED_DEPENDENCY, text)
        if refusal is not None:
            response = failure(self.request, refusal)
            response.headers.update(self.cors)
            self._answered = True
            await response(scope, self.receive, send)
            return
        headers = {
            name: answer.headers[name] for name in FORWARDED_HEADERS if name in answer.headers
        }
        chunks = answer.iter_raw()
        if file := self.query.file:
            headers, chunks = headers | file.headers, file.rewrite(chunks)
        raw = [
            (name.lower().encode(), text.encode()) for name, text in (headers | self.cors).items()
        ]
        await send({"type": "http.response.start", "status": 200, "headers": raw})
        try:
            while chunk := await self.use_connection(lambda: next(chunks, b"")):
                await send({"type": "http.response.body", "body": chunk, "more_body": True})
        except httpx2.HTTPError as error:
            log.warning("query interrupted", query_id=self.query.query_id, error=str(error))
            return  # without an end, so that the client does not take the rows for all
        self._answered = True
        await send({"type": "http.response.body", "body": b""})

    def open(self) -> httpx2.Response:
        self._found = cluster, console = self.find()
        self._client = client = console.connect(cluster)
        added = missing_settings(self.query.sql, self.query.parameters)
        sender = StepSender(
            client=client,
            target=console.target,
            parameters={**self.query.parameters, **added, "query_id": self.query.query_id},
            is_cancelled=lambda: self._abandoned,
        )
        sql = self.query.sql
        if self.query.rows and first_word(sql) in SCHEMA_VERBS:  # the body is a part of it
            sql, self.query = self.read_statement(), replace(self.query, rows=False)
        try:
            form = sender.prepare(sql) if needs_steps(sql) else Form(sql)
        except StepError as error:
            return response_of(error.reply)
        while form:
            body = self.rows() if self.query.rows else form.text
            answer = self.ask(client, sender.target, body, sender.parameters_for(form))
            if (form := next_form(form, answer.headers.get(EXCEPTION_CODE, ""))) is None:
                return answer
            answer.read()  # frees the connection
        return response_of(Reply())

    def read_statement(self) -> bytes:
        """Reads just enough of a statement that is too long for it to be refused."""
        text = bytearray()
        for chunk in self.rows():
            text += chunk[: max(MAX_STATEMENT_BYTES + 1 - len(text), 0)]
        return bytes(text)

    def ask(
        self,
        client: httpx2.Client,
        target: Target,
        body: bytes | Iterator[bytes],
        parameters: Parameters,
    ) -> httpx2.Response:
        if self._abandoned:  # while the service woke up, so there was no query to kill
            raise ClientLeftError
        request = client.build_request(
            "POST",
            f"{target.base}?{urlencode({**ENDS_WITH_CLIENT, **parameters}, doseq=True)}",
            headers=target.headers() | {b"Accept-Encoding": self.encodings},
            content=body,
        )
        return client.send(request, stream=True)

    @property
    def encodings(self) -> bytes:
        """The service compresses for the client, but not a file that is rewritten here. It also
        compresses errors, which httpx2 could not read in the zstd that browsers prefer."""
        accepted = self.request.headers.get("accept-encoding", "")
        return b"gzip" if "gzip" in accepted and not self.query.file else b"identity"

    def rows(self) -> Iterator[bytes]:
        """Runs in the query's thread, and reads the request as fast as the service takes it."""
        yield self.query.sql + b"\n"
        more = True
        while more:
            message = from_thread.run(self.next_message)
            if message["type"] == "http.disconnect":
                raise ClientLeftError
            more = message.get("more_body", False)
            if chunk := message.get("body"):
                yield chunk
        from_thread.run_sync(self.was_read.set)

    async def next_message(self) -> Message:
        return await self.receive()

    def kill(self) -> None:
        """Uses a separate connection. Clients may choose the id, so the user has to match too."""
        if self._found is None:
            return
        cluster, operator = self._found[0], self._found[1].operator
        own = f"query_id = '{self.query.query_id}' AND user = '{self._found[1].target.user}'"
        with (
            contextlib.suppress(httpx2.HTTPError, OperationError),  # its client has left
            client_for(cluster, operator) as client,
        ):
            post(client, operator, f"KILL QUERY WHERE {own} ASYNC")

    def close(self) -> None:
        if self._client is not None:
            self._client.close()


async def in_thread[Result](function: Callable[[], Result]) -> Result:
    """Queries have their own threads, so that long ones do not block the API."""
    return await to_thread.run_sync(function, abandon_on_cancel=True, limiter=CapacityLimiter(1))


def limiter_of(request: Request) -> CapacityLimiter:
    """Creates the limiter on first use, because it belongs to the event loop."""
    state = request.app.state
    if not hasattr(state, "query_limiter"):
        state.query_limiter = CapacityLimiter(MAX_QUERIES)
    limiter: CapacityLimiter = state.query_limiter
    return limiter


def format_error(answer: httpx2.Response, file: FileKind | None) -> ApiError | None:
    used = answer.headers.get("x-clickhouse-format")
    if file is None or used == file.format:
        return None
    text = f"The statement asks for the format {used}. Remove its FORMAT clause to download it."
    return ApiError(Problem.BAD_REQUEST, text)


def query_error(answer: httpx2.Response) -> ApiError:
    text = answer.read().decode(errors="replace").strip() or answer.reason_phrase
    # Without the header, the activator answers: the service did not wake in time.
    if EXCEPTION_CODE not in answer.headers:
        return ApiError(Problem.FAILED_DEPENDENCY, text)
    return ApiError(Problem.BAD_REQUEST, exception_in(text, answer.headers[EXCEPTION_CODE]))


def exception_in(text: str, code: str) -> str:
    """The server may send it after the rows that it had so far, or in the format of those."""
    if found := JSON_EXCEPTION.search(text):
        return str(json.loads(found[1]))
    return text[max(0, text.find(f"Code: {code}. ")) :]
