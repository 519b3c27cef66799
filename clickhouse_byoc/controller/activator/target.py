"""A service from the activator's point of view: how to identify it, who may connect, and its
replicas."""

import ipaddress
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import UTC, datetime
from enum import StrEnum
from typing import Any

from clickhouse_byoc.contract.model import Service
from clickhouse_byoc.contract.objects import service_from
from clickhouse_byoc.contract.routing import HOLD_TIMEOUT, Placement, Routing
from clickhouse_byoc.contract.service_status import ServiceStatus, service_status_of
from clickhouse_byoc.controller.cluster import Key
from clickhouse_byoc.warehouses.manifests.service import TLS_PORTS

Network = ipaddress.IPv4Network | ipaddress.IPv6Network


class State(StrEnum):
    SERVING = "serving"
    ASLEEP = "asleep"
    WAKING = "waking"
    STOPPED = "stopped"


@dataclass(frozen=True, kw_only=True)
class Target:
    key: Key
    state: State
    sleep: str = ""
    """ID of the current sleep, included in wake requests."""
    port: int | None = None
    hosts: frozenset[str] = frozenset()
    mysql: bool = False
    allowlist: tuple[Network, ...] = ()
    addresses: tuple[str, ...] = ()
    """Addresses of serving replicas; only of the one that the ingress will use, if it is known."""
    awake: bool = False
    """A replica serves, though clients may have to wait for it."""
    held_until: datetime | None = None
    """Clients wait for a move, but not longer than those of the ingress."""

    @property
    def is_held(self) -> bool:
        return self.held_until is not None and datetime.now(UTC) < self.held_until

    def admits(self, address: str) -> bool:
        """An empty list allows everyone whom the network admits."""
        if not self.allowlist:
            return True
        client = ipaddress.ip_address(address)
        mapped = getattr(client, "ipv4_mapped", None)
        return any((mapped or client) in network for network in self.allowlist)


def target_from(document: Mapping[str, Any]) -> Target:
    service = service_from(document)
    status = service_status_of(document)
    serving = [each for each in status.replicas if each.serving and each.phase == "Serving"]
    placement = status.placement or Placement(routing=Routing.SPREAD)
    first = [each for each in serving if each.rid in placement.slots[:1]]
    others = serving if placement.routing is Routing.SPREAD else []
    addresses = tuple(each.address for each in first or others if each.address)
    move = placement.move if placement.moves_cluster_address else None
    return Target(
        key=Key(service.namespace, service.name),
        state=state_of(service, bool(status.idle.sleep), addresses),
        sleep=status.idle.sleep,
        port=service.activator_port,
        hosts=frozenset(tls_names(service, status)),
        mysql=service.mysql,
        allowlist=tuple(ipaddress.ip_network(cidr, strict=False) for cidr in service.allowed_cidrs),
        addresses=addresses,
        awake=bool(serving) and not status.idle.sleep,
        held_until=move.since + HOLD_TIMEOUT if move else None,
    )


def state_of(service: Service, sleeps: bool, addresses: tuple[str, ...]) -> State:
    if service.deleting or service.stop_wanted:
        return State.STOPPED
    if sleeps:
        return State.ASLEEP
    return State.SERVING if addresses else State.WAKING


def tls_names(service: Service, status: ServiceStatus) -> set[str]:
    """Returns the host names for TLS clients. There are none if the replicas have no TLS, because
    such clients could never be served."""
    spoken = [each.host for each in status.endpoints if each.name in TLS_PORTS]
    own = service.tls.hosts if service.tls else ()
    return names(spoken + (list(own) if spoken else []))


def names(hosts: Iterable[str]) -> set[str]:
    """Returns the host names, and the short forms of those inside the cluster."""
    found = set()
    for host in hosts:
        found.add(host.lower())
        name, inside, _ = host.lower().partition(".svc.")
        if inside:
            found |= {name, f"{name}.svc"}
    return found
