"""The few packets of ClickHouse's native protocol that the translator reads and writes.

The layout follows src/Core/ProtocolDefines.h and src/Interpreters/ClientInfo.cpp. A client's blocks
of data are never decoded.
"""

from __future__ import annotations

import asyncio
import re
import struct
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import NamedTuple

REVISION = 54464
"""The translator reports to each side that the other speaks at most this revision."""
HELLO, QUERY, DATA, CANCEL, PING = range(5)
EXCEPTION, PROGRESS, END_OF_STREAM = 2, 3, 5
WITH_QUOTA_KEY, WITH_DISPLAY_NAME, WITH_PATCH, WITH_WRITTEN_ROWS = 54060, 54372, 54401, 54420
WITH_TEXT_SETTINGS, WITH_SECRET, WITH_TRACING, WITH_DEPTH = 54429, 54441, 54442, 54448
WITH_START_TIME, WITH_PARALLEL_REPLICAS, WITH_ADDENDUM = 54449, 54453, 54458
WITH_PARAMETERS, WITH_ELAPSED, WITH_TOTAL_BYTES = 54459, 54460, 54463
ERROR = b"DB::Exception"
IMPORTANT = 1
MAX_SETTINGS = 10_000
CHUNK_BYTES = 1 << 18
PLAIN_EMPTY_BLOCK = b"\x02\x00\x01\x00\x02\xff\xff\xff\xff\x00\x00\x00"

EMPTY_BLOCK = (
    rb"\x02\x00(?:\x01\x00\x02.{4}\x00\x00\x00"  # plain
    rb"|.{16}[\x02\x82\x90].\x00\x00\x00\x0a\x00\x00\x00.{10,32})"  # compressed
)
ENDS_WITH_EMPTY_BLOCK = re.compile(EMPTY_BLOCK + rb"\x03?\Z", re.DOTALL)
"""A client ends its query, and the rows of an INSERT, with an empty block. Then it waits for the
server, or cancels."""
MAX_EMPTY_BLOCK_BYTES = 64


class ProtocolError(Exception):
    """The bytes are not the packet that is due."""


class PacketReader:
    """Remembers the bytes that it has read, so that they can be forwarded unchanged."""

    def __init__(self, stream: asyncio.StreamReader, max_bytes: int) -> None:
        self.stream, self.max_bytes = stream, max_bytes
        self.reserve: Callable[[int], None] = lambda _: None
        """Is told the size of a packet before it grows."""
        self.read = bytearray()

    def take(self) -> bytes:
        taken = bytes(self.read)
        self.read.clear()
        return taken

    async def read_bytes(self, size: int) -> bytes:
        if not 0 <= size <= self.max_bytes - len(self.read):
            raise ProtocolError("a packet is too long")
        if size > 1:
            self.reserve(len(self.read) + size)
        content = await self.stream.readexactly(size)
        self.read += content
        return content

    async def number(self) -> int:
        value = 0
        for shift in range(0, 70, 7):
            [byte] = await self.read_bytes(1)
            value |= (byte & 0x7F) << shift
            if byte < 0x80:
                return value
        raise ProtocolError("a number is too long")

    async def string(self) -> bytes:
        return await self.read_bytes(await self.number())

    async def skip(self, layout: str) -> None:
        """In `layout`, `s` means a string and `n` a number."""
        for kind in layout:
            await (self.string() if kind == "s" else self.number())


class Setting(NamedTuple):
    name: bytes
    value: bytes
    flags: int = IMPORTANT


@dataclass(frozen=True, kw_only=True)
class Query:
    """A packet Query without its text."""

    revision: int
    id: bytes
    client_info: tuple[bytes, bytes, bytes]
    """The encoded OS user, between what precedes and follows it. It is empty if there is none."""
    settings: Sequence[Setting]
    stage: bytes
    """With the secret between servers, as it was encoded."""
    compressed: bool
    parameters: Sequence[Setting] = ()
    """Values are quoted."""

    def encode(self, text: bytes, os_user: bytes = b"") -> bytes:
        end = self.encode_settings(self.parameters) if self.revision >= WITH_PARAMETERS else b""
        return b"".join([self.encode_start(len(text), os_user), text, end])

    def encode_start(self, text_bytes: int, os_user: bytes = b"") -> bytes:
        """Encodes what precedes the text."""
        before, own_user, after = self.client_info
        return b"".join(
            [
                *(number(QUERY), string(self.id)),
                *(before, string(os_user) if os_user and own_user else own_user, after),
                *(self.encode_settings(self.settings), self.stage, number(self.compressed)),
                number(text_bytes),
            ]
        )

    def encode_settings(self, settings: Sequence[Setting]) -> bytes:
        if self.revision < WITH_TEXT_SETTINGS:
            return b"".join(string(s.name) + number(int(s.value)) for s in settings) + b"\0"
        return (
            b"".join(string(s.name) + number(s.flags) + string(s.value) for s in settings) + b"\0"
        )


async def read_version(packets: PacketReader) -> tuple[bytes, int]:
    """Reads a Hello up to its revision. Returns those bytes, with the revision lowered to ours, and
    the revision."""
    await packets.skip("snn")
    start = packets.take()
    revision = min(await packets.number(), REVISION)
    packets.take()
    return start + number(revision), revision


async def read_query(packets: PacketReader, revision: int) -> Query:
    """Reads up to the text, which may be too long to keep."""
    query_id = await packets.string()
    client_info = await read_client_info(packets, revision)
    settings = await read_settings(packets, revision)
    start = len(packets.read)
    await packets.skip("sn" if revision >= WITH_SECRET else "n")
    return Query(
        revision=revision,
        id=query_id,
        client_info=client_info,
        settings=settings,
        stage=bytes(packets.read[start:]),
        compressed=bool(await packets.number()),
    )


async def read_client_info(packets: PacketReader, revision: int) -> tuple[bytes, bytes, bytes]:
    start = len(packets.read)
    if await packets.read_bytes(1) == b"\x00":
        return b"\x00", b"", b""
    await packets.skip("sss")
    await packets.read_bytes(8 if revision >= WITH_START_TIME else 0)
    if await packets.read_bytes(1) != b"\x01":
        raise ProtocolError("the query was forwarded from another interface")
    before, os_user = bytes(packets.read[start:]), string(await packets.string())
    start = len(packets.read)
    await packets.skip("ssnnn")
    for since, layout in ((WITH_QUOTA_KEY, "s"), (WITH_DEPTH, "n"), (WITH_PATCH, "n")):
        await packets.skip(layout if revision >= since else "")
    if revision >= WITH_TRACING and await packets.read_bytes(1) != b"\x00":
        await packets.read_bytes(24)
        await packets.skip("s")
        await packets.read_bytes(1)
    await packets.skip("nnn" if revision >= WITH_PARALLEL_REPLICAS else "")
    return before, os_user, bytes(packets.read[start:])


async def read_settings(packets: PacketReader, revision: int) -> list[Setting]:
    """Old clients send values in binary. Those still in use have only numeric settings."""
    found: list[Setting] = []
    while name := await packets.string():
        if len(found) == MAX_SETTINGS:
            raise ProtocolError("a query has too many settings or parameters")
        if revision < WITH_TEXT_SETTINGS:
            found.append(Setting(name, b"%d" % await packets.number()))
        else:
            found.append(Setting(name, flags=await packets.number(), value=await packets.string()))
    return found


async def read_empty_block(packets: PacketReader, *, compressed: bool) -> bool:
    """Reads the start of a Data packet. Returns whether that was all of an empty block."""
    if await packets.number() != DATA or await packets.string():  # the name of an external table
        return False
    if not compressed:
        await packets.read_bytes(10)
    else:
        size, content_size = struct.unpack("<17xII", await packets.read_bytes(25))
        await packets.read_bytes(size - 9 if content_size == 10 else 0)
    return ENDS_WITH_EMPTY_BLOCK.search(packets.read[-MAX_EMPTY_BLOCK_BYTES:]) is not None


def number(value: int) -> bytes:
    encoded = bytearray()
    while value >= 0x80:
        encoded.append(value & 0x7F | 0x80)
        value >>= 7
    return bytes([*encoded, value])


def string(content: bytes) -> bytes:
    return number(len(content)) + content


def exception(code: int, message: str) -> bytes:
    texts = (ERROR, message.encode(), b"")
    return number(EXCEPTION) + struct.pack("<i", code) + b"".join(map(string, texts)) + b"\x00"


def no_progress(revision: int) -> bytes:
    return number(PROGRESS) + bytes(progress_counters(revision))


def progress_counters(revision: int) -> int:
    later = (WITH_WRITTEN_ROWS, WITH_WRITTEN_ROWS, WITH_ELAPSED, WITH_TOTAL_BYTES)
    return 3 + sum(revision >= each for each in later)
