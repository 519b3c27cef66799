"""The translator without sockets, in front of a replica that answers from a table of patterns."""

import asyncio
from pathlib import Path

import httpx
import lz4.block

from clickhouse_byoc.ingress.directory import Directory, Replica
from clickhouse_byoc.ingress.translator.compression import FRAME_HEADER, LZ4
from clickhouse_byoc.ingress.translator.http_requests import serve_http
from clickhouse_byoc.sql.forms import Form
from clickhouse_byoc.sql.refusals import EXCEPTION_CODE
from tests.sql.fake_server import FakeServer

OWN = Replica(name="a", address="a.invalid", client_service="w-s", warehouse="w", serving=True)


class FakeReplica(FakeServer, httpx.AsyncBaseTransport):
    async def handle_async_request(self, request):
        reply = self(Form(await request.aread()))
        headers = {EXCEPTION_CODE: reply.code} if reply.code else {}
        body = httpx.ByteStream(reply.text.encode())
        return httpx.Response(500 if reply.code else 200, headers=headers, stream=body)


class FakeDirectory(Directory):
    def __init__(self):
        super().__init__(Path())
        self.by_name = {OWN.name: OWN}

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


def stream_of(content: bytes) -> asyncio.StreamReader:
    reader = asyncio.StreamReader()
    reader.feed_data(content)
    reader.feed_eof()
    return reader


async def request(replica, body: bytes, header=b"", memory=None, writer=None) -> bytes:
    head = b"POST / HTTP/1.1\r\nx-byoc-address: a.invalid\r\n%scontent-length: %d\r\n\r\n"
    reader, writer = stream_of(head % (header, len(body)) + body), writer or FakeWriter()
    await serve_http(replica, FakeDirectory(), reader, writer, memory)
    return writer.start


def post(replica, body: bytes, **options) -> bytes:
    return asyncio.run(request(replica, body, **options))


def own_frame(content: bytes) -> bytes:
    """A frame of ClickHouse's compression, without a valid checksum."""
    packed = lz4.block.compress(content, store_size=False)
    return FRAME_HEADER.pack(LZ4, len(packed) + 9, len(content)) + packed
