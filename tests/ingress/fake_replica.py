"""The translator without sockets, in front of a replica that answers from a table of patterns."""

import asyncio
from dataclasses import replace
from pathlib import Path

import httpx2
import lz4.block

from clickhouse_byoc.ingress.directory import Directory, Replica
from clickhouse_byoc.ingress.translator.compression import FRAME_HEADER, LZ4
from clickhouse_byoc.ingress.translator.http_requests import serve_http
from clickhouse_byoc.sql.forms import Form, Reply
from clickhouse_byoc.sql.refusals import EXCEPTION_CODE
from tests.sql.fake_server import FakeServer

OWN = Replica(name="a", address="a.invalid", client_service="w-s", warehouse="w", serving=True)
SILENT, UNREACHABLE = Reply("silent"), Reply("unreachable")
"""In place of an answer: none ever comes, or the connection fails."""


class FakeReplica(FakeServer, httpx2.AsyncBaseTransport):
    """`others` are the further replicas of its service, by name."""

    def __init__(self, answers=None, **others):
        super().__init__(answers)
        self.others, self.directory = others, FakeDirectory(others)
        self.last_target, self.last_headers = b"", httpx2.Headers()

    async def handle_async_request(self, request):
        if other := self.others.get(request.url.host.removesuffix(".invalid")):
            return await other.handle_async_request(request)
        self.last_target, self.last_headers = request.extensions["target"], request.headers
        reply = await self.reply_to(await request.aread() or self.last_target)
        if reply is UNREACHABLE:
            raise httpx2.ConnectError("refused")
        headers = {EXCEPTION_CODE: reply.code} if reply.code else {}
        body = httpx2.ByteStream(reply.text.encode())
        return httpx2.Response(500 if reply.code else 200, headers=headers, stream=body)

    async def reply_to(self, text: bytes) -> Reply:
        reply = self(Form(text))
        if reply is SILENT:
            await asyncio.Event().wait()
        return reply


class FakeDirectory(Directory):
    def __init__(self, others=()):
        super().__init__(Path())
        self.by_name = {n: replace(OWN, name=n, address=f"{n}.invalid") for n in ("a", *others)}

    def refresh(self):
        pass


class FakeWriter:
    """Keeps the first bytes, and counts all."""

    def __init__(self):
        self.start, self.size, self.transport = b"", 0, self

    def write(self, content):
        self.start += content[: 100_000 - len(self.start)]
        self.size += len(content)

    async def drain(self):
        pass

    def is_closing(self):
        return False

    def close(self):
        pass

    def get_write_buffer_size(self):
        return 0


def in_turn(*answers):
    """An answer that changes with each request. The last one stays."""
    rest = iter(answers)
    return lambda: next(rest, answers[-1])


def stream_of(content: bytes) -> asyncio.StreamReader:
    reader = asyncio.StreamReader()
    reader.feed_data(content)
    reader.feed_eof()
    return reader


async def request(replica, body: bytes, header=b"", memory=None, writer=None, target=b"/") -> bytes:
    head = b"POST %s HTTP/1.1\r\nx-byoc-address: a.invalid\r\n%scontent-length: %d\r\n\r\n"
    reader, writer = stream_of(head % (target, header, len(body)) + body), writer or FakeWriter()
    await serve_http(replica, replica.directory, reader, writer, memory)
    return writer.start


def post(replica, body: bytes, **options) -> bytes:
    return asyncio.run(request(replica, body, **options))


def own_frame(content: bytes) -> bytes:
    """A frame of ClickHouse's compression, without a valid checksum."""
    packed = lz4.block.compress(content, store_size=False)
    return FRAME_HEADER.pack(LZ4, len(packed) + 9, len(content)) + packed
