"""Passes connections on from one network namespace into another."""

from __future__ import annotations

import asyncio
import contextlib
import socket
from dataclasses import dataclass

from clickhouse_byoc.local.genuine_node.namespaces import Network

CHUNK_BYTES = 65536


@dataclass(frozen=True, kw_only=True)
class End:
    network: Network
    address: str
    port: int


@dataclass(frozen=True, kw_only=True)
class Relay:
    """Forwards connections from `at` to `to`."""

    at: End
    to: End

    async def listen(self) -> asyncio.Server:
        listener = self.at.network.new_socket()
        listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        listener.bind((self.at.address, self.at.port))
        return await asyncio.start_server(self._serve, sock=listener)

    async def _serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        onwards = self.to.network.new_socket()
        try:
            await asyncio.get_running_loop().sock_connect(onwards, (self.to.address, self.to.port))
        except OSError:
            onwards.close()
            writer.close()
            return
        far_reader, far_writer = await asyncio.open_connection(sock=onwards)
        await asyncio.gather(copy(reader, far_writer), copy(far_reader, writer))
        for each in (writer, far_writer):
            each.close()


async def copy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    """Copies until EOF, then half-closes, so that the other side can still reply."""
    with contextlib.suppress(ConnectionError):
        while chunk := await reader.read(CHUNK_BYTES):
            writer.write(chunk)
            await writer.drain()
        if writer.can_write_eof():
            writer.write_eof()
