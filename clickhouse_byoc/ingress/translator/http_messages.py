"""Reads the requests that the proxy sends, whose syntax it has checked, and writes responses."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator
from contextlib import aclosing, suppress
from dataclasses import dataclass
from urllib.parse import unquote_to_bytes

import httpx2

from clickhouse_byoc.contract.ingress import ADDRESS_HEADER, CLIENT_HEADER
from clickhouse_byoc.ingress.translator.answers import Answer
from clickhouse_byoc.ingress.translator.compression import OWN_FRAMES
from clickhouse_byoc.ingress.translator.http_session import Pairs, without
from clickhouse_byoc.ingress.translator.native_connections import READ_TIMEOUT_S

CONTINUE = b"HTTP/1.1 100 Continue\r\n\r\n"
HOP_BY_HOP_HEADERS = (
    b"connection", b"keep-alive", b"content-length", b"transfer-encoding", b"expect",
    ADDRESS_HEADER.encode(), CLIENT_HEADER.encode(),
)  # fmt: skip
CHUNK_BYTES = 1 << 16


@dataclass(kw_only=True)
class Request:
    first_line: bytes
    parameters: Pairs
    headers: Pairs
    """Names are in lower case."""
    unread: AsyncIterator[bytes]
    body: bytes = b""
    """What has been read of it."""

    def header(self, name: str) -> bytes:
        return dict(self.headers).get(name.encode(), b"")

    def parameter(self, name: str) -> bytes:
        return next((value for key, value in self.parameters if key == name.encode()), b"")

    def is_on(self, name: str) -> bool:
        return self.parameter(name).lower() in (b"1", b"true")

    @property
    def encoding(self) -> bytes:
        return self.header("content-encoding") or (OWN_FRAMES if self.is_on("decompress") else b"")

    @property
    def is_opaque(self) -> bool:
        """The body is something other than the plain rest of the statement."""
        return bool(self.encoding) or self.header("content-type").startswith(b"multipart/")

    @property
    def text(self) -> bytes:
        return b"\n".join(
            filter(None, [self.parameter("query"), b"" if self.is_opaque else self.body])
        )

    async def whole_body(self) -> AsyncIterator[bytes]:
        yield self.body
        async for chunk in self.unread:
            yield chunk

    def encode(self) -> bytes:
        """The body must have been read."""
        lines = [b"%s: %s" % pair for pair in without(self.headers, HOP_BY_HOP_HEADERS)]
        lines += [b"content-length: %d" % len(self.body), b"connection: close"]
        return b"\r\n".join([self.first_line, *lines, b"", self.body])


async def read_request(reader: asyncio.StreamReader) -> Request:
    first, *lines = (await reader.readuntil(b"\r\n\r\n")).removesuffix(b"\r\n\r\n").split(b"\r\n")
    fields = first.split(b" ")[1].partition(b"?")[2].replace(b"+", b" ").split(b"&")
    headers = [(name.lower(), value.strip()) for name, value in pairs(lines, b":")]
    return Request(
        first_line=first,
        parameters=[
            (unquote_to_bytes(n), unquote_to_bytes(v)) for n, v in pairs(fields, b"=") if n
        ],
        headers=headers,
        unread=read_chunks(reader, dict(headers)),
    )


def pairs(texts: list[bytes], separator: bytes) -> Pairs:
    return [(name, value) for name, _, value in (text.partition(separator) for text in texts)]


async def read_chunks(
    reader: asyncio.StreamReader, fields: dict[bytes, bytes]
) -> AsyncIterator[bytes]:
    is_chunked, left = b"transfer-encoding" in fields, int(fields.get(b"content-length", b"0"))
    while True:
        async with asyncio.timeout(READ_TIMEOUT_S):
            if is_chunked and not left:
                left = int((await reader.readuntil()).partition(b";")[0], 16)
            chunk = await reader.readexactly(min(left, CHUNK_BYTES))
            left -= len(chunk)
            if is_chunked and not left:
                await reader.readline()
        if not chunk:
            return
        yield chunk


def encode_answer(answer: Answer) -> bytes:
    length = b"Content-Length: %d" % len(answer.body)
    return encode_head(answer.status, answer.headers, length) + answer.body


async def stream_response(response: httpx2.Response, writer: asyncio.StreamWriter) -> None:
    """A response that breaks off gets no last chunk, so that the client notices."""
    writer.write(encode_head(response.status_code, response.headers, b"Transfer-Encoding: chunked"))
    async with aclosing(response):
        with suppress(httpx2.HTTPError):  # the client misses the last chunk
            async for chunk in response.aiter_raw():
                writer.write(b"%x\r\n%s\r\n" % (len(chunk), chunk))
                await writer.drain()
            writer.write(b"0\r\n\r\n")


def encode_head(status: int, headers: httpx2.Headers, framing: bytes) -> bytes:
    lines = [
        f"HTTP/1.1 {status} {httpx2.codes.get_reason_phrase(status)}".encode(),
        *(b"%s: %s" % pair for pair in headers.raw if pair[0].lower() not in HOP_BY_HOP_HEADERS),
    ]
    return b"\r\n".join([*lines, framing, b"Connection: close", b"", b""])
