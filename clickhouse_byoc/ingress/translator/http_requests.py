"""Answers one HTTP request that the proxy has recognized as a schema statement or a mutation."""

from __future__ import annotations

import asyncio
from contextlib import closing
from urllib.parse import unquote_to_bytes

import httpx

from clickhouse_byoc.contract.ingress import ADDRESS_HEADER
from clickhouse_byoc.contract.ports import HTTP_PORT
from clickhouse_byoc.ingress.directory import Directory
from clickhouse_byoc.ingress.translator.client import Answer, Client, Pairs, StatementError, refusal
from clickhouse_byoc.ingress.translator.compression import decompress
from clickhouse_byoc.ingress.translator.execution import execute
from clickhouse_byoc.ingress.translator.keep_alive import with_keep_alive
from clickhouse_byoc.ingress.translator.native_connections import forward
from clickhouse_byoc.sql.refusals import TRANSLATED_VERBS, Form
from clickhouse_byoc.sql.statement import first_word
from clickhouse_byoc.sql.topology import QUERIES, as_one_server

MAX_BODY_BYTES = 8 << 20
LIMIT_EXCEEDED = "290"
CONTINUE = b"HTTP/1.1 100 Continue\r\n\r\n"
KEEP_ALIVE_S = 10
HOP_BY_HOP_HEADERS = (
    b"connection", b"keep-alive", b"content-length", b"transfer-encoding", b"expect",
    ADDRESS_HEADER.encode(),
)  # fmt: skip
PROGRESS, CLOSE_SESSION = b"send_progress_in_http_headers", b"close_session"
HANDLED_HERE = (b"query", PROGRESS, CLOSE_SESSION)
TRUE = (b"1", b"true")


async def serve_http(
    transport: httpx.AsyncBaseTransport,
    directory: Directory,
    reader: asyncio.StreamReader,
    writer: asyncio.StreamWriter,
) -> None:
    """The proxy has checked the syntax of the request."""
    first, *lines = (await reader.readuntil(b"\r\n\r\n")).removesuffix(b"\r\n\r\n").split(b"\r\n")
    parameters = parameters_of(first.split(b" ")[1])
    headers = [(name.lower(), value.strip()) for name, value in pairs(lines, b":")]
    given, fields = dict(parameters), dict(headers)
    if b"expect" in fields:
        writer.write(CONTINUE)
    try:
        body = await read_body(reader, fields)
    except StatementError as error:
        writer.write(response(error.answer))
        return
    if b"query" not in given and b"content-encoding" in fields:
        if (inflated := inflate_statement(fields[b"content-encoding"], body)) is None:
            await relay(fields[ADDRESS_HEADER.encode()].decode(), first, headers, body, writer)
            return
        body, headers = inflated, [pair for pair in headers if pair[0] != b"content-encoding"]
    is_attached = b"query" in given and is_opaque(fields, given)
    client = Client(
        transport=transport,
        address=fields[ADDRESS_HEADER.encode()].decode(),
        headers=[pair for pair in headers if pair[0] not in HOP_BY_HOP_HEADERS],
        parameters=[pair for pair in parameters if pair[0] not in HANDLED_HERE],
        attachment=body if is_attached else None,
    )
    text = b"\n".join(filter(None, [given.get(b"query"), b"" if is_attached else body]))
    sign = CONTINUE if given.get(PROGRESS, b"").lower() in TRUE else b""
    answer = await with_keep_alive(execute(client, directory, text), writer, sign, KEEP_ALIVE_S)
    if given.get(CLOSE_SESSION, b"").lower() in TRUE:
        await client.run(Form(b"SELECT 1", {CLOSE_SESSION.decode(): "1"}))
    writer.write(response(answer))


def inflate_statement(encoding: bytes, body: bytes) -> bytes | None:
    """Returns None unless the body is whole and needs the translator. The proxy cannot see that."""
    if (text := decompress(encoding, body, MAX_BODY_BYTES)) is None:
        return None
    verb = first_word(text)
    inspects = verb in QUERIES and b"system" in text and as_one_server(text) != text
    return text if inspects or verb in TRANSLATED_VERBS else None


async def relay(
    address: str, first: bytes, headers: Pairs, body: bytes, writer: asyncio.StreamWriter
) -> None:
    """Sends the request unchanged, and streams its answer."""
    lines = [b"%s: %s" % pair for pair in headers if pair[0] not in HOP_BY_HOP_HEADERS]
    lines += [b"content-length: %d" % len(body), b"connection: close"]
    answers, server = await asyncio.open_connection(address, HTTP_PORT)
    with closing(server):
        server.write(b"\r\n".join([first, *lines, b"", body]))
        await forward(answers, writer)


def parameters_of(target: bytes) -> Pairs:
    fields = filter(None, target.partition(b"?")[2].replace(b"+", b" ").split(b"&"))
    return [(unquote_to_bytes(n), unquote_to_bytes(v)) for n, v in pairs(list(fields), b"=")]


def pairs(texts: list[bytes], separator: bytes) -> Pairs:
    return [(name, value) for name, _, value in (text.partition(separator) for text in texts)]


def is_opaque(fields: dict[bytes, bytes], parameters: dict[bytes, bytes]) -> bool:
    """Checks whether the body is something other than the plain rest of the statement."""
    is_form = fields.get(b"content-type", b"").startswith(b"multipart/")
    is_compressed = b"content-encoding" in fields or parameters.get(b"decompress") in TRUE
    return is_form or is_compressed


async def read_body(reader: asyncio.StreamReader, fields: dict[bytes, bytes]) -> bytes:
    if b"transfer-encoding" not in fields:
        return await reader.readexactly(check_body_size(int(fields.get(b"content-length", b"0"))))
    body = bytearray()
    while size := int((await reader.readline()).partition(b";")[0], 16):
        check_body_size(len(body) + size)
        body += await reader.readexactly(size)
        await reader.readline()
    return bytes(body)


def check_body_size(size: int) -> int:
    if size > MAX_BODY_BYTES:
        message = f"The ingress accepts schema statements of up to {MAX_BODY_BYTES >> 20} MiB."
        raise refusal(LIMIT_EXCEEDED, message, httpx.codes.REQUEST_ENTITY_TOO_LARGE)
    return size


def response(answer: Answer) -> bytes:
    lines = [
        f"HTTP/1.1 {answer.status} {httpx.codes.get_reason_phrase(answer.status)}".encode(),
        *(
            name + b": " + value
            for name, value in answer.headers.raw
            if name.lower() not in HOP_BY_HOP_HEADERS
        ),
        b"Content-Length: %d" % len(answer.body),
        b"Connection: close",
    ]
    return b"\r\n".join([*lines, b"", answer.body])
