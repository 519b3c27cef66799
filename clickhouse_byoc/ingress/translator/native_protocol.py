"""The few packets of ClickHouse's native protocol that the translator reads and writes.

The layout follows src/Core/ProtocolDefines.h and src/Interpreters/ClientInfo.cpp. Blocks of data
are never decoded.
"""

from __future__ import annotations

import asyncio
import re
import struct
from dataclasses import dataclass

REVISION = 54460
"""The translator reports to each side that the other speaks at most this revision."""
HELLO, QUERY, DATA = 0, 1, 2
EXCEPTION, PROGRESS, END_OF_STREAM = 2, 3, 5
WITH_QUOTA_KEY, WITH_DISPLAY_NAME, WITH_PATCH, WITH_WRITTEN_ROWS = 54060, 54372, 54401, 54420
WITH_TEXT_SETTINGS, WITH_SECRET, WITH_TRACING, WITH_DEPTH = 54429, 54441, 54442, 54448
WITH_START_TIME, WITH_PARALLEL_REPLICAS, WITH_ADDENDUM = 54449, 54453, 54458
WITH_PARAMETERS, WITH_ELAPSED = 54459, 54460
CUSTOM_SETTING = 2
MAX_STRING_BYTES = 64 << 20
CHUNK_BYTES = 1 << 16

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

    def __init__(self, stream: asyncio.StreamReader) -> None:
        self.stream = stream
        self.read = bytearray()

    def take(self) -> bytes:
        taken = bytes(self.read)
        self.read.clear()
        return taken

    async def read_bytes(self, size: int) -> bytes:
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
        size = await self.number()
        if size > MAX_STRING_BYTES:
            raise ProtocolError("a string is too long")
        return await self.read_bytes(size)

    async def skip(self, layout: str) -> None:
        """In `layout`, `s` means a string and `n` a number."""
        for kind in layout:
            await (self.string() if kind == "s" else self.number())


@dataclass(frozen=True, kw_only=True)
class Query:
    id: bytes
    text: bytes
    settings: list[tuple[bytes, bytes]]
    parameters: list[tuple[bytes, bytes]]
    """Values are quoted."""
    compressed: bool


async def read_version(packets: PacketReader) -> tuple[bytes, int]:
    """Reads a Hello up to its revision. Returns those bytes, with the revision lowered to ours, and
    the revision."""
    await packets.skip("snn")
    start = packets.take()
    revision = min(await packets.number(), REVISION)
    packets.take()
    return start + number(revision), revision


async def read_query(packets: PacketReader, revision: int) -> Query:
    query_id = await packets.string()
    await skip_client_info(packets, revision)
    settings = await read_settings(packets, revision)
    await packets.skip("sn" if revision >= WITH_SECRET else "n")
    compressed = bool(await packets.number())
    text = await packets.string()
    parameters = (
        await read_settings(packets, revision, custom=True) if revision >= WITH_PARAMETERS else []
    )
    return Query(
        id=query_id, text=text, settings=settings, parameters=parameters, compressed=compressed
    )


async def skip_client_info(packets: PacketReader, revision: int) -> None:
    if await packets.read_bytes(1) == b"\x00":
        return
    await packets.skip("sss")
    await packets.read_bytes(8 if revision >= WITH_START_TIME else 0)
    if await packets.read_bytes(1) != b"\x01":
        raise ProtocolError("the query was forwarded from another interface")
    await packets.skip("sssnnn")
    for since, layout in ((WITH_QUOTA_KEY, "s"), (WITH_DEPTH, "n"), (WITH_PATCH, "n")):
        await packets.skip(layout if revision >= since else "")
    if revision >= WITH_TRACING and await packets.read_bytes(1) != b"\x00":
        await packets.read_bytes(24)
        await packets.skip("s")
        await packets.read_bytes(1)
    await packets.skip("nnn" if revision >= WITH_PARALLEL_REPLICAS else "")


async def read_settings(
    packets: PacketReader, revision: int, *, custom: bool = False
) -> list[tuple[bytes, bytes]]:
    """Old clients send values in binary. Those still in use have only numeric settings."""
    found = []
    while name := await packets.string():
        if revision < WITH_TEXT_SETTINGS:
            found.append((name, b"%d" % await packets.number()))
            continue
        flags, value = await packets.number(), await packets.string()
        if custom or not flags & CUSTOM_SETTING:
            found.append((name, value))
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
    texts = (b"DB::Exception", message.encode(), b"")
    return number(EXCEPTION) + struct.pack("<i", code) + b"".join(map(string, texts)) + b"\x00"


def no_progress(revision: int) -> bytes:
    counters = 3 + 2 * (revision >= WITH_WRITTEN_ROWS) + (revision >= WITH_ELAPSED)
    return number(PROGRESS) + bytes(counters)
