"""The connection to a replica that belongs to one native client.

When clients move, the replica closes it after the present query, which may be just one step of a
statement. It is then opened again, so that the statement can end.
"""

from __future__ import annotations

import asyncio
import re
from contextlib import suppress
from dataclasses import dataclass, field

from clickhouse_byoc.contract.ports import TCP_PORT
from clickhouse_byoc.ingress.translator import native_protocol as protocol
from clickhouse_byoc.ingress.translator.http_session import CONNECT_TIMEOUT_S
from clickhouse_byoc.ingress.translator.native_protocol import PacketReader, ProtocolError
from clickhouse_byoc.sql.statement import first_word

MAX_HELLO_BYTES = MAX_ASSIGNMENT_BYTES = 16 << 10
WITH_PASSWORD_RULES, WITH_NONCE = 54461, 54462
NOT_REPEATABLE = re.compile(rb"\b(TEMPORARY|DEFAULT\s+ROLE)\b", re.IGNORECASE)


@dataclass(kw_only=True)
class Link:
    address: str
    reader: asyncio.StreamReader
    writer: asyncio.StreamWriter
    revision: int = 0
    hello: bytes = b""
    """The client's greeting, with its password."""
    addendum: bytes = b""
    assignments: list[bytes] | None = field(default_factory=list)
    """The SET statements so far. None if another connection could not have the same state."""
    was_reopened: bool = False

    def remember(self, text: bytes) -> None:
        if self.assignments is None or (verb := first_word(text)) not in (b"SET", b"CREATE"):
            return
        if verb == b"SET":
            self.assignments = [*(each for each in self.assignments if each != text), text]
        if NOT_REPEATABLE.search(text) or sum(map(len, self.assignments)) > MAX_ASSIGNMENT_BYTES:
            self.assignments = None

    async def is_open(self) -> bool:
        ping = protocol.number(protocol.PING)
        self.writer.write(ping)
        with suppress(OSError):
            return await self.reader.read(1) == ping  # Pong has the same number
        return False

    async def reopen(self) -> None:
        """Logs in again. The port is closed for a moment."""
        self.writer.close()
        self.was_reopened = True
        async with asyncio.timeout(CONNECT_TIMEOUT_S):
            while self.writer.is_closing():
                await asyncio.sleep(0.05)
                with suppress(ConnectionRefusedError):
                    self.reader, self.writer = await connect(self.address)
            self.writer.write(self.hello)
            answers, revision = PacketReader(self.reader, MAX_HELLO_BYTES), self.revision
            if await answers.number() != protocol.HELLO:
                raise ProtocolError("the replica refuses the login")
            await answers.skip("snnns" + "s" * (revision >= protocol.WITH_DISPLAY_NAME))
            await answers.skip("n" * (revision >= protocol.WITH_PATCH))
            await answers.skip("ss" * (revision >= WITH_PASSWORD_RULES and await answers.number()))
            await answers.read_bytes(8 * (revision >= WITH_NONCE))
            self.writer.write(self.addendum)


async def connect(address: str) -> tuple[asyncio.StreamReader, asyncio.StreamWriter]:
    async with asyncio.timeout(CONNECT_TIMEOUT_S):
        return await asyncio.open_connection(address, TCP_PORT, limit=protocol.CHUNK_BYTES)
