"""Serves one native connection of a migration tool.

Schema statements and mutations run over HTTP, on the same replica and with the same user, database
and settings. Everything else is forwarded unchanged.
"""

from __future__ import annotations

import asyncio
import base64
import ipaddress
import uuid
from collections.abc import Coroutine
from contextlib import closing
from dataclasses import dataclass, field, replace
from typing import Any

import httpx

from clickhouse_byoc.contract.ports import TCP_PORT
from clickhouse_byoc.ingress.directory import Directory
from clickhouse_byoc.ingress.translator import native_protocol as protocol
from clickhouse_byoc.ingress.translator.client import Answer, Client
from clickhouse_byoc.ingress.translator.execution import execute
from clickhouse_byoc.ingress.translator.keep_alive import with_keep_alive
from clickhouse_byoc.ingress.translator.native_protocol import PacketReader, Query
from clickhouse_byoc.sql.mutations import names_in
from clickhouse_byoc.sql.refusals import NETWORK_ERROR, SCHEMA_VERBS, Form
from clickhouse_byoc.sql.scopes import Scope, scope_of
from clickhouse_byoc.sql.statement import Statement, first_word, unquote
from clickhouse_byoc.sql.topology import QUERIES, as_one_server
from clickhouse_byoc.warehouses.server.statements import identifier

KEEP_ALIVE_S = 5
SESSION_VERBS = (b"SET", b"USE")


async def serve_native(
    transport: httpx.AsyncBaseTransport,
    directory: Directory,
    reader: asyncio.StreamReader,
    writer: asyncio.StreamWriter,
) -> None:
    address = destination(await reader.readline())
    answers, server = await asyncio.open_connection(address, TCP_PORT)
    with closing(server):
        connection = Connection(
            client=Client(transport=transport, address=address, headers=(), parameters=()),
            directory=directory,
            packets=PacketReader(reader),
            to_client=writer,
            to_server=server,
        )
        accepted = await connection.greet(PacketReader(answers))
        requests = connection.serve() if accepted else forward(reader, server)
        await until_first_ends(requests, forward(answers, writer))


async def until_first_ends(*directions: Coroutine[Any, Any, None]) -> None:
    """Raises the error of the first. Both are awaited, also if this is cancelled."""
    tasks = [asyncio.create_task(each) for each in directions]
    try:
        done, _ = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
    finally:
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)
    for task in done:
        task.result()


def destination(header: bytes) -> str:
    """Reads the destination from the proxy's `PROXY TCP4 source destination ...` header."""
    address = ipaddress.ip_address(header.split()[3].decode())
    return str(getattr(address, "ipv4_mapped", None) or address)


async def forward(source: asyncio.StreamReader, target: asyncio.StreamWriter) -> None:
    while chunk := await source.read(protocol.CHUNK_BYTES):
        target.write(chunk)
        await target.drain()


@dataclass(kw_only=True)
class Connection:
    client: Client
    directory: Directory
    packets: PacketReader
    to_client: asyncio.StreamWriter
    to_server: asyncio.StreamWriter
    revision: int = 0
    database: bytes = b""
    session: list[bytes] = field(default_factory=list)
    """The SET and USE statements so far."""
    temporary_tables: set[bytes] = field(default_factory=set)

    async def greet(self, answers: PacketReader) -> bool:
        """Returns whether the server has accepted the login."""
        if await self.packets.number() != protocol.HELLO:
            raise protocol.ProtocolError("the client does not speak the native protocol")
        hello, self.revision = await protocol.read_version(self.packets)
        self.database, user, password = [await self.packets.string() for _ in range(3)]
        self.to_server.write(hello + self.packets.take())
        if await answers.number() != protocol.HELLO:
            self.to_client.write(answers.take())
            return False
        hello, _ = await protocol.read_version(answers)
        await answers.skip("s")  # the time zone
        name = await answers.string() if self.revision >= protocol.WITH_DISPLAY_NAME else b""
        self.to_client.write(hello + answers.take())
        if replica := self.directory.find(name.decode(errors="replace")):
            self.client.address = replica.address  # the activator has chosen it
        login = base64.b64encode((user or b"default") + b":" + password)
        self.client.headers = [(b"authorization", b"Basic " + login)]
        return True

    async def serve(self) -> None:
        await self.packets.skip("s" if self.revision >= protocol.WITH_ADDENDUM else "")
        while True:
            self.to_server.write(self.packets.take())
            kind = await self.packets.number()
            if kind == protocol.QUERY:
                await self.serve_query(await protocol.read_query(self.packets, self.revision))
            elif kind == protocol.DATA:
                await self.forward_blocks()

    async def serve_query(self, query: Query) -> None:
        if first_word(query.text) in QUERIES and b"system" in query.text:
            typed, shown = protocol.string(query.text), protocol.string(as_one_server(query.text))
            self.packets.read = self.packets.read.replace(typed, shown, 1)
        if not await protocol.read_empty_block(self.packets, compressed=query.compressed):
            await self.forward_blocks()
        elif first_word(query.text) in SESSION_VERBS:
            self.session.append(query.text)
        elif self.needs_translation(query.text):
            self.packets.take()
            sign = protocol.no_progress(self.revision)
            answer = await with_keep_alive(self.run(query), self.to_client, sign, KEEP_ALIVE_S)
            self.to_client.write(packet_for(answer))

    async def forward_blocks(self) -> None:
        chunk, tail = self.packets.take(), b""
        while chunk:
            self.to_server.write(chunk)
            await self.to_server.drain()
            tail = (tail + chunk)[-protocol.MAX_EMPTY_BLOCK_BYTES :]
            if protocol.ENDS_WITH_EMPTY_BLOCK.search(tail):
                return
            chunk = await self.packets.stream.read(protocol.CHUNK_BYTES)

    def needs_translation(self, text: bytes) -> bool:
        """Temporary tables exist only in the native connection."""
        if first_word(text) == b"SYSTEM":
            return scope_of(Statement.parse(text)) is not Scope.REPLICA
        if first_word(text) not in SCHEMA_VERBS:
            return False
        statement = Statement.parse(text)
        words = [each.word for each in statement.tokens[:5]]
        if b"TEMPORARY" not in words:
            return self.temporary_tables.isdisjoint(names_in(statement))
        name = words.index(b"TEMPORARY") + 2
        while statement.text_at(name).upper() in (b"IF", b"NOT", b"EXISTS"):
            name += 1
        self.temporary_tables.add(unquote(statement.text_at(name)))
        return False

    async def run(self, query: Query) -> Answer:
        """Uses a new HTTP session each time, so that none can expire while the client is idle."""
        database = [(b"database", self.database)] if self.database else []
        named = [(b"session_id", uuid.uuid4().hex.encode())]
        use = f"USE {identifier(self.database.decode(errors='replace') or 'default')}".encode()
        for text in [use, *self.session] if self.session else []:
            await replace(self.client, parameters=named).run(Form(text))
        parameters = [
            *(named if self.session else database),
            (b"query_id", query.id),
            *query.settings,
            *((b"param_" + name, unquote(value)) for name, value in query.parameters),
        ]
        return await execute(
            replace(self.client, parameters=parameters), self.directory, query.text
        )


def packet_for(answer: Answer) -> bytes:
    if answer.ok:
        return protocol.number(protocol.END_OF_STREAM)
    code = answer.code or NETWORK_ERROR
    return protocol.exception(int(code), answer.text.removeprefix(f"Code: {code}. "))
