"""A DNS server for the cluster's names, over UDP and TCP.

Other names are passed on to the machine's own servers.
"""

from __future__ import annotations

import asyncio
import logging
import struct
from collections.abc import Callable
from typing import cast

from dns.asyncquery import udp
from dns.exception import DNSException
from dns.flags import Flag
from dns.message import Message, from_wire, make_response
from dns.rcode import Rcode
from dns.rdatatype import RdataType
from dns.rrset import from_text_list

from clickhouse_byoc.local.kubelet.network.names_service import machine_nameservers

log = logging.getLogger(__name__)
TTL_S = 2
MAX_MESSAGE_BYTES = 65_535
UPSTREAM_TIMEOUT_S = 2.0
UPSTREAM_BACKOFF_S = 10.0
DNS_PORT = 53

Lookup = Callable[[str], tuple[str, ...] | None]


def read_question(message: bytes) -> Message | None:
    """Returns None for anything but an ordinary question."""
    try:
        question = from_wire(message)
    except DNSException:
        return None
    return None if question.flags & Flag.QR or len(question.question) != 1 else question


def answer(question: Message, ips: tuple[str, ...] | None) -> bytes:
    response = empty_response(question, Rcode.NXDOMAIN if ips is None else Rcode.NOERROR)
    [asked] = question.question
    if ips and asked.rdtype in (RdataType.A, RdataType.ANY):
        response.answer.append(from_text_list(asked.name, TTL_S, "IN", "A", ips))
    return response.to_wire(max_size=MAX_MESSAGE_BYTES, want_shuffle=False)


def empty_response(question: Message, code: Rcode) -> Message:
    response = make_response(question, recursion_available=True)
    response.flags |= Flag.AA
    response.set_rcode(code)
    return response


class DnsServer:
    def __init__(self, lookup: Lookup, domain: str) -> None:
        self._lookup = lookup
        self._domain = domain
        self._transports: list[asyncio.DatagramTransport] = []
        self._servers: list[asyncio.Server] = []
        self._pending: set[asyncio.Task[None]] = set()
        self._spared_until_s = 0.0

    async def listen(self, address: str, port: int) -> None:
        loop = asyncio.get_running_loop()
        server = await asyncio.start_server(self._serve_stream, address, port)
        self._servers.append(server)
        transport, _ = await loop.create_datagram_endpoint(
            lambda: Datagrams(self._serve_datagram), local_addr=(address, port)
        )
        self._transports.append(transport)

    def close(self) -> None:
        for transport in self._transports:
            transport.close()
        for server in self._servers:
            server.close()

    async def reply(self, message: bytes) -> bytes | None:
        question = read_question(message)
        if question is None:
            return None
        name = question.question[0].name.to_text(omit_final_dot=True).lower()
        found = self._lookup(name)
        if found or f".{name}".endswith((f".{self._domain}", ".svc")):
            return answer(question, found)
        servers = machine_nameservers()
        if not servers:
            return answer(question, None)
        return await self._pass_on(question, servers[0])

    async def _pass_on(self, question: Message, server: str) -> bytes:
        """A server that does not answer is skipped for a while, so that clients do not wait."""
        loop = asyncio.get_running_loop()
        if loop.time() >= self._spared_until_s:
            try:
                response = await udp(question, server, UPSTREAM_TIMEOUT_S, DNS_PORT)
                return response.wire or response.to_wire()
            except DNSException, OSError:
                self._spared_until_s = loop.time() + UPSTREAM_BACKOFF_S
        return empty_response(question, Rcode.SERVFAIL).to_wire()

    def _serve_datagram(
        self, transport: asyncio.DatagramTransport, message: bytes, sender: tuple[str, int]
    ) -> None:
        async def serve() -> None:
            reply = await self.reply(message)
            if reply is not None and not transport.is_closing():
                transport.sendto(reply, sender)

        task = asyncio.create_task(serve())
        self._pending.add(task)
        task.add_done_callback(self._pending.discard)

    async def _serve_stream(
        self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter
    ) -> None:
        try:
            while True:
                (length,) = struct.unpack("!H", await reader.readexactly(2))
                reply = await self.reply(await reader.readexactly(length))
                if reply is None:
                    break
                writer.write(struct.pack("!H", len(reply)) + reply)
                await writer.drain()
        except asyncio.IncompleteReadError, ConnectionError:
            log.debug("a DNS client has gone")
        finally:
            writer.close()


class Datagrams(asyncio.DatagramProtocol):
    def __init__(
        self, handle: Callable[[asyncio.DatagramTransport, bytes, tuple[str, int]], None]
    ) -> None:
        self._handle = handle
        self._transport: asyncio.DatagramTransport | None = None

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast(asyncio.DatagramTransport, transport)

    def datagram_received(self, data: bytes, addr: tuple[str, int]) -> None:
        if self._transport:
            self._handle(self._transport, data, addr)
