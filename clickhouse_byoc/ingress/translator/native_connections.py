"""Serves one native connection at the name that translates.

Bytes pass in both directions as they arrive. Only for a statement that needs the translator does it
take over the connection to the replica, until that statement has ended.
"""

from __future__ import annotations

import asyncio
import ipaddress
import uuid
from collections.abc import AsyncIterator, Coroutine
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

import httpx2

from clickhouse_byoc.ingress.directory import Directory
from clickhouse_byoc.ingress.translator import native_protocol as protocol
from clickhouse_byoc.ingress.translator.answers import Answer, no_answer
from clickhouse_byoc.ingress.translator.client import log_in
from clickhouse_byoc.ingress.translator.execution import execute, prepare_query
from clickhouse_byoc.ingress.translator.http_session import HttpSession
from clickhouse_byoc.ingress.translator.keep_alive import with_keep_alive
from clickhouse_byoc.ingress.translator.native_link import MAX_HELLO_BYTES, Link, connect
from clickhouse_byoc.ingress.translator.native_protocol import PacketReader, ProtocolError, Query
from clickhouse_byoc.ingress.translator.native_session import NativeSession
from clickhouse_byoc.ingress.translator.resources import Memory, Share, compute
from clickhouse_byoc.sql.deduplication import may_ask, missing_settings
from clickhouse_byoc.sql.forms import (
    CANCELLED,
    QUESTION_TIMEOUT_S,
    StepError,
    login_headers,
)
from clickhouse_byoc.sql.limits import MAX_STATEMENT_BYTES, check_size
from clickhouse_byoc.sql.recognition import STATEMENT_START_BYTES, needs_translator
from clickhouse_byoc.sql.refusals import TRANSLATED_VERBS
from clickhouse_byoc.sql.statement import first_word, unquote

KEEP_ALIVE_S = 5
READ_TIMEOUT_S = 60
"""For the rest of a request that has begun."""


async def serve_native(
    transport: httpx2.AsyncBaseTransport,
    directory: Directory,
    reader: asyncio.StreamReader,
    writer: asyncio.StreamWriter,
    memory: Memory | None = None,
) -> None:
    source, address = map(plain_address, (await reader.readline()).split()[2:4])  # PROXY TCP4 ...
    answers, server = await connect(address)
    link = Link(address=address, reader=answers, writer=server)
    try:
        connection = Connection(
            http=HttpSession(transport=transport, address=address, headers=(), parameters=()),
            directory=directory,
            memory=memory or Memory(),
            source=source,
            packets=PacketReader(reader, MAX_HELLO_BYTES),
            link=link,
            to_client=writer,
        )
        if await connection.greet():
            await connection.serve()
    finally:
        link.writer.close()


def plain_address(text: bytes) -> str:
    address = ipaddress.ip_address(text.decode())
    return str(getattr(address, "ipv4_mapped", None) or address)


async def forward(source: asyncio.StreamReader, target: asyncio.StreamWriter) -> None:
    while chunk := await source.read(protocol.CHUNK_BYTES):
        target.write(chunk)
        await target.drain()


async def discard(source: asyncio.StreamReader) -> None:
    """Closing a socket with unread bytes would reset it, and the client would miss its error."""
    with suppress(TimeoutError):
        async with asyncio.timeout(READ_TIMEOUT_S):
            while await asyncio.wait_for(source.read(protocol.CHUNK_BYTES), 1):
                pass


@asynccontextmanager
async def in_background(work: Coroutine[Any, Any, None]) -> AsyncIterator[None]:
    task = asyncio.create_task(work)
    try:
        yield
    finally:
        task.cancel()
        await asyncio.gather(task, return_exceptions=True)


@dataclass(kw_only=True)
class Connection:
    http: HttpSession
    directory: Directory
    memory: Memory
    source: str
    packets: PacketReader
    link: Link
    to_client: asyncio.StreamWriter
    is_answered: bool = False
    """The last bytes of the replica look like the end of a query."""
    has_cancelled: bool = False
    """The client has cancelled its statement itself, rather than by KILL QUERY."""

    async def greet(self) -> bool:
        """Returns whether the server has accepted the login."""
        async with asyncio.timeout(READ_TIMEOUT_S):
            if await self.packets.number() != protocol.HELLO:
                raise ProtocolError("the client does not speak the native protocol")
            hello, self.link.revision = await protocol.read_version(self.packets)
            _, user, password = [await self.packets.string() for _ in range(3)]
        self.link.hello = hello + self.packets.take()
        self.link.writer.write(self.link.hello)
        answers = PacketReader(self.link.reader, MAX_HELLO_BYTES)
        async with asyncio.timeout(QUESTION_TIMEOUT_S):
            if await answers.number() != protocol.HELLO:
                self.to_client.write(answers.take())
                await forward(self.link.reader, self.to_client)
                return False
            self.to_client.write((await protocol.read_version(answers))[0])
        self.http.headers = list(login_headers(user or b"default", password).items())
        return True

    async def serve(self) -> None:
        """A client sends a query only after the last one has ended, so no answer is cut in two."""
        has_addendum, has_blocks = self.link.revision >= protocol.WITH_ADDENDUM, False
        try:
            while True:
                with self.memory.open_share(self.source) as share:
                    async with in_background(self.forward_answers()):
                        if has_addendum:
                            self.http.parameters = [(b"quota_key", await self.packets.string())]
                            self.link.addendum = bytes(self.packets.read)
                        self.packets.max_bytes = 2 * MAX_STATEMENT_BYTES
                        begun = await self.forward_blocks() if has_blocks else None
                        query, text = await self.forward_requests(share, begun)
                    has_addendum, has_blocks = False, await self.serve_query(query, text, share)
                    del query, text
        except StepError as error:  # the rest of the request is unread
            self.to_client.write(packet_for(Answer.of(error.reply)))
            await discard(self.packets.stream)

    async def forward_answers(self) -> None:
        with suppress(OSError):
            while chunk := await self.link.reader.read(protocol.CHUNK_BYTES):
                self.is_answered = chunk[-1] == protocol.END_OF_STREAM or protocol.ERROR in chunk
                self.to_client.write(chunk)
                await self.to_client.drain()
        self.to_client.close()

    async def forward_requests(self, share: Share, begun: int | None = None) -> tuple[Query, bytes]:
        """Returns the next query that needs the translator, with its text."""
        packets = self.packets
        packets.reserve = lambda size: (
            share.reserve(size) if size > MAX_HELLO_BYTES + STATEMENT_START_BYTES else None
        )
        while True:
            if begun is None:
                self.link.writer.write(packets.take())
                await self.link.writer.drain()
            kind, begun = begun or await packets.number(), None
            if self.link.was_reopened and kind in (protocol.QUERY, protocol.PING):
                raise ConnectionResetError  # the client has another replica by now
            if kind in (protocol.CANCEL, protocol.PING):
                continue
            if kind == protocol.QUERY:
                async with asyncio.timeout(READ_TIMEOUT_S):
                    query = await protocol.read_query(packets, self.link.revision)
                    size = await packets.number()
                    text = await packets.read_bytes(min(size, STATEMENT_START_BYTES))
                    self.link.remember(text)
                    if needs_translator(text):
                        check_size(size)
                        text += await packets.read_bytes(size - len(text))
                        return await with_deduplication(query, text), text
                if (completed := await with_deduplication(query, text)) != query:
                    packets.read[:] = completed.encode_start(size) + text
                for left in range(size - len(text), 0, -STATEMENT_START_BYTES):
                    self.link.writer.write(packets.take())
                    await self.link.writer.drain()
                    await packets.read_bytes(min(left, STATEMENT_START_BYTES))
                packets.read += await packets.stream.read(protocol.CHUNK_BYTES)
            begun = await self.forward_blocks()

    async def forward_blocks(self) -> int | None:
        """A cancelled INSERT has no empty block. Its end shows only when the next packet has begun,
        whose kind is then returned."""
        chunk, tail, kept = self.packets.take(), b"", -protocol.MAX_EMPTY_BLOCK_BYTES
        while chunk:
            self.link.writer.write(chunk)
            await self.link.writer.drain()
            tail = (tail + chunk[kept:])[kept:]
            if protocol.ENDS_WITH_EMPTY_BLOCK.search(tail):
                break
            if tail[-1] != protocol.CANCEL:
                chunk = await self.packets.stream.read(protocol.CHUNK_BYTES)
                continue
            [kind] = await self.packets.read_bytes(1)
            if self.is_answered and kind in (protocol.QUERY, protocol.PING):
                return kind
            chunk = self.packets.take()
        return None

    async def serve_query(self, query: Query, text: bytes, share: Share) -> bool:
        """Returns whether external tables follow, which are still to be forwarded."""
        async with asyncio.timeout(READ_TIMEOUT_S):
            if self.link.revision >= protocol.WITH_PARAMETERS:
                parameters = await protocol.read_settings(self.packets, self.link.revision)
                query = replace(query, parameters=parameters)
            share.reserve(len(self.packets.read))
            self.packets.read.clear()
            is_whole = await protocol.read_empty_block(self.packets, compressed=query.compressed)
        session = NativeSession(
            link=self.link,
            query=replace(query, id=query.id or str(uuid.uuid4()).encode()),
            empty_block=self.packets.take() if is_whole else b"",
            to_client=self.to_client,
        )
        self.has_cancelled = False
        cancel, sign = asyncio.Event(), protocol.no_progress(self.link.revision)
        async with in_background(self.await_cancel(cancel) if is_whole else asyncio.sleep(0)):
            work = self.run(session, text, share, cancel)
            result = await with_keep_alive(work, self.to_client, sign, KEEP_ALIVE_S)
        if isinstance(result, bytes) and cancel.is_set():
            result = Answer.of(CANCELLED)
        if isinstance(result, bytes):
            self.link.writer.write(result + session.empty_block)
            return not is_whole
        if not is_whole:
            raise StepError(result.reply)
        if self.has_cancelled and result.reply == CANCELLED:
            result = Answer()  # as the server answers
        self.to_client.write(packet_for(result))
        if session.is_broken or self.link.was_reopened:
            raise ConnectionResetError
        return False

    async def await_cancel(self, cancel: asyncio.Event) -> None:
        """The server too cancels the statement of a native client that leaves."""
        with suppress(OSError):
            if await self.packets.stream.read(1) != protocol.number(protocol.CANCEL):
                self.packets.stream.set_exception(ConnectionResetError())
        self.has_cancelled = True
        cancel.set()

    async def run(
        self, session: NativeSession, text: bytes, share: Share, cancel: asyncio.Event
    ) -> Answer | bytes:
        """Returns the answer for the client, or the packet to pass on."""
        query = session.query
        values = [(b"param_" + each.name, unquote(each.value)) for each in query.parameters]
        http = replace(self.http, parameters=[*self.http.parameters, *values])
        client = await log_in(session, http, self.directory, share)
        if isinstance(client, Answer):
            is_read = first_word(text) == b"SELECT" and not session.is_broken
            return query.encode(text) if is_read else client
        client = replace(client, cancel=cancel)
        session.context, self.link.address = client.context, client.replica.address
        try:
            if session.empty_block and first_word(text) in TRANSLATED_VERBS:
                return await execute(client, text)
            shown = await prepare_query(client, text)
        except StepError as error:
            return Answer.of(error.reply)
        if await client.watch(session.ensure_open()) is not True:
            return no_answer(self.link.address, "it was closed, and the statement has not run")
        return query.encode(shown, client.trail.mark.encode() if shown != text else b"")


async def with_deduplication(query: Query, text: bytes) -> Query:
    given = {each.name.decode("latin-1"): each.value.decode("latin-1") for each in query.settings}
    find = partial(missing_settings, text, given)
    missing = await compute(text, find) if may_ask(text) else find()
    added = (protocol.Setting(name.encode(), value.encode()) for name, value in missing.items())
    return replace(query, settings=[*query.settings, *added])


def packet_for(answer: Answer) -> bytes:
    if answer.ok:
        return protocol.number(protocol.END_OF_STREAM)
    message = answer.reply.text.removeprefix(f"Code: {answer.code}. ").removesuffix(".")
    return protocol.exception(int(answer.code), message)
