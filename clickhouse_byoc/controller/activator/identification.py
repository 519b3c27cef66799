"""Identify the service that a connection is for from its first bytes, without answering."""

import asyncio
import ipaddress
import socket
from dataclasses import dataclass

from clickhouse_byoc.controller.activator.client_hello import HelloStatus, read_hello
from clickhouse_byoc.controller.activator.directory import Directory
from clickhouse_byoc.controller.activator.first_bytes import TrafficKind
from clickhouse_byoc.controller.activator.limits import Limits
from clickhouse_byoc.controller.activator.listening_ports import (
    Listener,
    PortKind,
    classify_plaintext,
)
from clickhouse_byoc.controller.activator.metrics import Outcome
from clickhouse_byoc.controller.activator.proxy_header import BadProxyHeaderError, read_proxy_header
from clickhouse_byoc.controller.activator.target import Network, Target

CHUNK_BYTES = 16 * 1024
LOCALHOST = ("127.0.0.1", "::1")


class RejectedError(Exception):
    """This connection does not wake a service."""

    def __init__(self, outcome: Outcome) -> None:
        super().__init__(outcome.value)
        self.outcome = outcome


@dataclass(frozen=True, kw_only=True)
class IdentifiedConnection:
    target: Target
    kind: PortKind
    client: str
    """Address to check against the allow-list."""
    vouched: bool
    """The ingress has already checked the client against the allow-list, or the API server forwards
    the port for a user who has that permission."""
    head: bytes
    """Data received so far, to be forwarded to the replica."""


@dataclass
class PendingConnection:
    """A connection whose first bytes are being read."""

    client: socket.socket
    entry: Listener
    peer: str
    limits: Limits
    data: bytes = b""

    async def read_more(self) -> None:
        room = self.limits.max_head_bytes - len(self.data)
        if room <= 0:
            raise RejectedError(Outcome.NONSENSE)
        loop = asyncio.get_running_loop()
        try:
            chunk = await loop.sock_recv(self.client, min(room, CHUNK_BYTES))
        except OSError as error:
            raise RejectedError(Outcome.CLIENT_LEFT) from error
        if not chunk:
            raise RejectedError(Outcome.NONSENSE if self.data else Outcome.SILENT)
        self.data += chunk


async def identify(
    pending: PendingConnection, directory: Directory, balancers: tuple[Network, ...]
) -> IdentifiedConnection:
    """Clients that the service does not allow are rejected before any of their data is read."""
    entry = pending.entry
    vouched = comes_from_ingress(pending, directory) or is_forwarded(pending)
    if is_behind_balancer(pending.peer, balancers):
        await consume_proxy_header(pending)
    if entry.service_port is not None:
        target = require_target(directory.by_port(entry.service_port))
        admit(target, pending.peer, vouched=vouched)
        shared = entry.kind is PortKind.NATIVE and target.mysql
        kinds = (entry.kind, PortKind.MYSQL) if shared else (entry.kind,)
        kind = await wait_for_client(pending, kinds, awake=target.awake)
    else:
        target = require_target(directory.by_host(await read_host_name(pending)))
        admit(target, pending.peer, vouched=vouched)
        kind = entry.kind
    return IdentifiedConnection(
        target=target, kind=kind, client=pending.peer, vouched=vouched, head=pending.data
    )


def comes_from_ingress(pending: PendingConnection, directory: Directory) -> bool:
    """Returns whether the peer has an address of the ingress. The ingress terminates TLS, so a TLS
    connection is never from it."""
    if pending.entry.service_port is None:
        return False
    return pending.peer in (directory.ingress or ())


def is_forwarded(pending: PendingConnection) -> bool:
    """Only `kubectl port-forward` and `byoc sql` connect from the pod's localhost."""
    return pending.client.getsockname()[0] in LOCALHOST


def is_behind_balancer(peer: str, balancers: tuple[Network, ...]) -> bool:
    return any(ipaddress.ip_address(peer) in network for network in balancers)


def require_target(target: Target | None) -> Target:
    if target is None:
        raise RejectedError(Outcome.UNKNOWN_NAME)
    return target


def admit(target: Target, client: str, *, vouched: bool) -> None:
    if not vouched and not target.admits(client):
        raise RejectedError(Outcome.NOT_ALLOWED)


async def consume_proxy_header(pending: PendingConnection) -> None:
    """Read the client address from the load balancer's PROXY header."""
    while True:
        await pending.read_more()
        try:
            header = read_proxy_header(pending.data)
        except BadProxyHeaderError:
            raise RejectedError(Outcome.NONSENSE) from None
        if header is None:
            continue
        if not header.client:
            raise RejectedError(Outcome.SILENT)
        pending.peer, pending.data = header.client, pending.data[header.size :]
        return


async def wait_for_client(
    pending: PendingConnection, kinds: tuple[PortKind, ...], *, awake: bool
) -> PortKind:
    """Returns which of these protocols the client speaks. A health check must not wake a service,
    but reaches one that is awake."""
    while True:
        if pending.data:
            found = {classify_plaintext(kind, pending.data): kind for kind in kinds}
            if TrafficKind.CLIENT in found:
                return found[TrafficKind.CLIENT]
            if awake and TrafficKind.PROBE in found:
                return found[TrafficKind.PROBE]
            if TrafficKind.NOT_ALL_YET not in found:
                is_probe = TrafficKind.PROBE in found
                raise RejectedError(Outcome.PROBE if is_probe else Outcome.NONSENSE)
        await pending.read_more()


async def read_host_name(pending: PendingConnection) -> str:
    while True:
        if pending.data:
            hello = read_hello(pending.data)
            if hello.found is HelloStatus.NOT_TLS:
                raise RejectedError(Outcome.NONSENSE)
            if hello.found is HelloStatus.NAME:
                return hello.name
        await pending.read_more()
