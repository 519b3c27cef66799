"""Answers one HTTP request that may need the translator."""

from __future__ import annotations

import asyncio
import uuid
from contextlib import closing
from functools import partial

import httpx2

from clickhouse_byoc.contract.ingress import ADDRESS_HEADER, CLIENT_HEADER, MARK_HEADER
from clickhouse_byoc.contract.ports import HTTP_PORT
from clickhouse_byoc.ingress.directory import Directory
from clickhouse_byoc.ingress.translator.answers import Answer, no_answer
from clickhouse_byoc.ingress.translator.client import NOT_ADMITTED, Client, log_in
from clickhouse_byoc.ingress.translator.compression import decompress
from clickhouse_byoc.ingress.translator.execution import execute, prepare_query
from clickhouse_byoc.ingress.translator.http_messages import (
    CONTINUE,
    HOP_BY_HOP_HEADERS,
    Request,
    encode_answer,
    read_request,
    stream_response,
)
from clickhouse_byoc.ingress.translator.http_session import (
    CONNECT_TIMEOUT_S,
    HttpSession,
    override,
    without,
)
from clickhouse_byoc.ingress.translator.keep_alive import with_keep_alive
from clickhouse_byoc.ingress.translator.native_connections import READ_TIMEOUT_S, forward
from clickhouse_byoc.ingress.translator.resources import Memory, Share, compute
from clickhouse_byoc.sql.deduplication import missing_settings
from clickhouse_byoc.sql.forms import Question, StepError
from clickhouse_byoc.sql.limits import MAX_STATEMENT_BYTES, check_size
from clickhouse_byoc.sql.recognition import STATEMENT_START_BYTES, needs_translator, without_rows
from clickhouse_byoc.sql.refusals import TRANSLATED_VERBS
from clickhouse_byoc.sql.statement import first_word

KEEP_ALIVE_S = 10
PROGRESS, CLOSE_SESSION, ID_HEADER = (
    "send_progress_in_http_headers",
    "close_session",
    "x-clickhouse-query-id",
)
HANDLED_HERE = (b"query", PROGRESS.encode(), CLOSE_SESSION.encode())
ENCODINGS = (b"content-encoding", b"decompress")


async def serve_http(
    transport: httpx2.AsyncBaseTransport,
    directory: Directory,
    reader: asyncio.StreamReader,
    writer: asyncio.StreamWriter,
    memory: Memory | None = None,
) -> None:
    request = await read_request(reader)
    if request.header("expect"):
        writer.write(CONTINUE)
    with (memory or Memory()).open_share(request.header(CLIENT_HEADER).decode()) as share:
        try:
            await read_body(request, share, STATEMENT_START_BYTES)
            if (
                request.encoding
                and not request.parameter("query")
                and not await inflate(request, share)
            ):
                await relay(request, writer)
                return
            work = answer_request(session_of(request, transport), directory, request, share)
            sign = CONTINUE if request.is_on(PROGRESS) else b""
            answer = await with_keep_alive(work, writer, sign, KEEP_ALIVE_S)
        except StepError as error:
            answer = Answer.of(error.reply)
        if isinstance(answer, httpx2.Response):
            await stream_response(answer, writer)
            return
    request.body = b""
    async with asyncio.timeout(READ_TIMEOUT_S):
        async for _ in request.unread:  # most clients read no answer before they have sent all
            pass
    writer.write(encode_answer(answer))


async def read_body(request: Request, share: Share, enough: int) -> None:
    """Reads until the body ends, or has more than `enough` bytes."""
    chunks, size = [request.body], len(request.body)
    share.reserve(len(request.first_line))
    while size <= enough and (chunk := await anext(request.unread, b"")):
        size += len(chunk)
        share.reserve(len(request.first_line) + size)
        chunks.append(chunk)
    request.body = b"".join(chunks)


async def inflate(request: Request, share: Share) -> bool:
    """Decompresses the body if its statement needs the translator. The proxy cannot see that."""
    await read_body(request, share, MAX_STATEMENT_BYTES)
    check_size(len(request.body))
    text = decompress(request.encoding, request.body, MAX_STATEMENT_BYTES)
    if text is None:
        return False
    if not needs_translator(text) and not await compute(text, partial(missing_settings, text, {})):
        return False
    share.reserve(len(text))
    request.body, request.headers = text, without(request.headers, ENCODINGS)
    request.parameters = without(request.parameters, ENCODINGS)
    return True


async def relay(request: Request, writer: asyncio.StreamWriter) -> None:
    """Sends the request unchanged, and streams its answer."""
    async with asyncio.timeout(CONNECT_TIMEOUT_S):
        answers, server = await asyncio.open_connection(
            request.header(ADDRESS_HEADER).decode(), HTTP_PORT
        )
    with closing(server):
        server.write(request.encode())
        await forward(answers, writer)


def session_of(request: Request, transport: httpx2.AsyncBaseTransport) -> HttpSession:
    """All steps have the same id, by which KILL QUERY finds the statement."""
    query_id = (
        request.parameter("query_id") or request.header(ID_HEADER) or str(uuid.uuid4()).encode()
    )
    return HttpSession(
        transport=transport,
        address=request.header(ADDRESS_HEADER).decode(),
        headers=without(request.headers, (*HOP_BY_HOP_HEADERS, ID_HEADER.encode())),
        parameters=[
            *without(request.parameters, (*HANDLED_HERE, b"query_id")),
            (b"query_id", query_id),
        ],
    )


async def answer_request(
    http: HttpSession, directory: Directory, request: Request, share: Share
) -> Answer | httpx2.Response:
    """Reads the rest of the statement only after the server has accepted the login."""
    client = await log_in(http, http, directory, share)
    if isinstance(client, Answer):
        is_read = client.code not in NOT_ADMITTED and first_word(request.text) == b"SELECT"
        return await pass_on(http, request) if is_read else client
    start = request.text
    head = await compute(start, partial(without_rows, start))
    if not (head or request.is_opaque) or first_word(start) in TRANSLATED_VERBS:
        await read_body(request, share, MAX_STATEMENT_BYTES)
    if first_word(text := request.text) in TRANSLATED_VERBS:
        check_size(len(request.body))
        http.attachment = request.body if request.is_opaque else None
        answer = await execute(client, text)
        if request.is_on(CLOSE_SESSION):  # if that fails, the session expires
            await http.send(Question(b"SELECT 1", {CLOSE_SESSION: "1"}))
        return answer
    given = {name.decode("latin-1"): value.decode("latin-1") for name, value in http.parameters}
    added = await compute(text, partial(missing_settings, text, given))
    client.http.parameters = override(client.http.parameters, added)
    return await client.watch(await_response(client, request, await prepare_query(client, text)))


async def await_response(client: Client, request: Request, text: bytes) -> Answer | httpx2.Response:
    if text != request.text:
        client.http.headers = override(
            client.http.headers, {MARK_HEADER.decode(): client.trail.mark}
        )
        request.parameters = without(request.parameters, [b"query"])
        if request.is_opaque:
            request.parameters.append((b"query", text))
        else:
            request.body = text
    return await pass_on(client.http, request)


async def pass_on(http: HttpSession, request: Request) -> Answer | httpx2.Response:
    """Returns the response unread. The rest of the request is sent as it arrives."""
    kept = [pair for pair in request.parameters if pair[0] in (b"query", CLOSE_SESSION.encode())]
    body = request.whole_body() if len(request.body) > STATEMENT_START_BYTES else request.body
    try:
        return await http.post(http.headers, [*http.parameters, *kept], body)
    except httpx2.HTTPError as error:
        return no_answer(http.address, type(error).__name__)
