"""Listens on the two Unix sockets to which the proxy connects."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from contextlib import closing
from functools import partial
from pathlib import Path

import httpx2
import structlog

from clickhouse_byoc.contract.ingress import MAX_HEADER_BYTES, IngressFiles
from clickhouse_byoc.ingress.directory import Directory
from clickhouse_byoc.ingress.translator.http_requests import serve_http
from clickhouse_byoc.ingress.translator.http_session import new_transport
from clickhouse_byoc.ingress.translator.native_connections import serve_native
from clickhouse_byoc.ingress.translator.native_protocol import ProtocolError
from clickhouse_byoc.ingress.translator.resources import Memory

Handler = Callable[
    [httpx2.AsyncBaseTransport, Directory, asyncio.StreamReader, asyncio.StreamWriter, Memory],
    Awaitable[None],
]

log = structlog.get_logger("translator")


class Translator:
    def __init__(self, files: IngressFiles) -> None:
        self.files = files
        self.transport = new_transport()
        self.directory = Directory(Path(files.directory))
        self.servers: list[asyncio.Server] = []
        self.memory = Memory()
        self.connections = 0

    async def start(self) -> None:
        handlers = {self.files.http_socket: serve_http, self.files.native_socket: serve_native}
        for path, handler in handlers.items():
            serve = partial(self.serve, handler)
            self.servers.append(
                await asyncio.start_unix_server(serve, path, limit=2 * MAX_HEADER_BYTES)
            )

    async def serve(
        self, handler: Handler, reader: asyncio.StreamReader, writer: asyncio.StreamWriter
    ) -> None:
        """Only the type of an error is logged: its message may quote a statement or a password."""
        self.connections += 1
        with closing(writer):
            try:
                await handler(self.transport, self.directory, reader, writer, self.memory)
                await writer.drain()
            except asyncio.IncompleteReadError, ConnectionResetError, BrokenPipeError:
                pass  # one side has left
            except TimeoutError:
                log.warning("connection closed", why="a packet did not arrive in time")
            except ProtocolError as error:
                log.warning("connection closed", why=str(error))
            except Exception as error:
                log.error("connection failed", why=type(error).__name__)
            finally:
                self.connections -= 1

    async def wait_until_idle(self) -> None:
        while self.connections:
            await asyncio.sleep(0.1)
