"""Handle one connection: identify, hold, and then forward or reject it."""

import asyncio
import contextlib
import random
import socket
import struct
import time
from dataclasses import dataclass, field

import structlog

from clickhouse_byoc.controller.activator.directory import Directory
from clickhouse_byoc.controller.activator.identification import (
    IdentifiedConnection,
    PendingConnection,
    RejectedError,
    admit,
    identify,
)
from clickhouse_byoc.controller.activator.limits import Limits
from clickhouse_byoc.controller.activator.listening_ports import REPLICA_PORTS, Listener, PortKind
from clickhouse_byoc.controller.activator.metrics import Metrics, Outcome
from clickhouse_byoc.controller.activator.splice import Splice, abort
from clickhouse_byoc.controller.activator.target import Network, State, Target
from clickhouse_byoc.controller.activator.waker import Waker

ESTABLISHED = 1
LINGER_BYTES, LINGER_S = 256 * 1024, 2.0
OUTCOMES_WITH_RESPONSE = frozenset(
    {Outcome.PROBE, Outcome.TIMED_OUT, Outcome.TOO_MANY, Outcome.STOPPED}
)
"""For these outcomes, HTTP clients get a response; other connections are just closed."""

log = structlog.get_logger("activator")


@dataclass
class ConnectionHandler:
    directory: Directory
    waker: Waker
    metrics: Metrics
    limits: Limits = field(default_factory=Limits)
    balancers: tuple[Network, ...] = ()
    """Networks whose connections start with a PROXY protocol header."""
    held: int = 0
    splices: set[Splice] = field(default_factory=set)

    async def serve(self, client: socket.socket, entry: Listener, peer: str) -> None:
        if self.held >= self.limits.max_held:
            await self.end(client, entry, Outcome.TOO_MANY)
            return
        self.held += 1
        self.metrics.held.inc()
        try:
            arrival = await self.recognize(PendingConnection(client, entry, peer, self.limits))
            server = await self.hold(client, arrival)
        except RejectedError as turned:
            await self.end(client, entry, turned.outcome)
        except BaseException:
            client.close()
            raise
        else:
            await self.join(client, server, arrival.head)
        finally:
            self.held -= 1
            self.metrics.held.dec()

    async def recognize(self, pending: PendingConnection) -> IdentifiedConnection:
        try:
            async with asyncio.timeout(self.limits.identify_timeout.total_seconds()):
                return await identify(pending, self.directory, self.balancers)
        except TimeoutError:
            raise RejectedError(Outcome.SILENT) from None

    async def hold(self, client: socket.socket, arrival: IdentifiedConnection) -> socket.socket:
        """Wait until a replica accepts the connection. Clients that disconnect in the meantime wake
        nothing."""
        key, begun = arrival.target.key, time.monotonic()
        while time.monotonic() - begun < self.limits.hold_timeout.total_seconds():
            if has_disconnected(client):
                raise RejectedError(Outcome.CLIENT_LEFT)
            target = self.directory.find(key)
            if target is None or target.state is State.STOPPED:
                raise RejectedError(Outcome.STOPPED)
            admit(target, arrival.client, vouched=arrival.vouched)
            if target.state is State.SERVING and not target.is_held:
                server = await self.dial(target, arrival.kind)
                if server is not None:
                    self.metrics.hold_seconds.observe(time.monotonic() - begun)
                    return server
            if target.state is State.ASLEEP:
                self.waker.wake(target)
            await self.directory.wait_for_change(key, self.limits.check_interval)
        raise RejectedError(Outcome.TIMED_OUT)

    async def dial(self, target: Target, kind: PortKind) -> socket.socket | None:
        """Connect to any of the replicas."""
        loop = asyncio.get_running_loop()
        for address in random.sample(target.addresses, len(target.addresses)):
            server = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET)
            server.setblocking(False)
            try:
                async with asyncio.timeout(self.limits.dial_timeout.total_seconds()):
                    await loop.sock_connect(server, (address, REPLICA_PORTS[kind]))
            except (OSError, TimeoutError) as error:
                server.close()
                log.warning("cannot connect to replica", object=str(target.key), why=str(error))
                continue
            except BaseException:
                server.close()
                raise
            return server
        return None

    async def join(self, client: socket.socket, server: socket.socket, head: bytes) -> None:
        loop = asyncio.get_running_loop()
        try:
            for one in (client, server):
                one.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            await loop.sock_sendall(server, head)
        except OSError:
            abort(client)
            client.close()
            server.close()
            self.count(Outcome.BROKEN)
            return
        self.count(Outcome.PASSED_ON)
        self.metrics.passing.inc()
        self.splices.add(Splice(client, server, self.forget))

    def forget(self, splice: Splice) -> None:
        self.metrics.passing.dec()
        self.splices.discard(splice)

    async def end(self, client: socket.socket, entry: Listener, outcome: Outcome) -> None:
        self.count(outcome)
        try:
            if entry.kind is PortKind.HTTP and outcome in OUTCOMES_WITH_RESPONSE:
                async with asyncio.timeout(LINGER_S):
                    await send_unavailable(client, int(self.limits.retry_after.total_seconds()))
        except OSError, TimeoutError:
            pass
        finally:
            client.close()

    def count(self, outcome: Outcome) -> None:
        self.metrics.connections.labels(outcome.value).inc()


async def send_unavailable(client: socket.socket, retry_after_s: int) -> None:
    """Keep reading briefly, because closing a socket with unread data would discard the
    response."""
    loop = asyncio.get_running_loop()
    body = b"the service sleeps or is stopped\n"
    answer = (
        b"HTTP/1.1 503 Service Unavailable\r\nContent-Type: text/plain\r\n"
        b"Retry-After: %d\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s"
    ) % (retry_after_s, len(body), body)
    await loop.sock_sendall(client, answer)
    client.shutdown(socket.SHUT_WR)
    read = 0
    while read < LINGER_BYTES and (chunk := await loop.sock_recv(client, 16384)):
        read += len(chunk)


def has_disconnected(client: socket.socket) -> bool:
    """If the client is gone, forwarding its request would run it for nobody, and possibly twice."""
    with contextlib.suppress(OSError):
        state: int = struct.unpack("B", client.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 1))[
            0
        ]
        return state != ESTABLISHED
    return True
