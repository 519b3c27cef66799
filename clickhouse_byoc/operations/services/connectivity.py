"""Describes how clients reach a service, and whether an address is admitted."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from enum import StrEnum

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.ingress import (
    AUTHORITY,
    AUTHORITY_KEY,
    HOSTS_ANNOTATIONS,
    PRIVATE_BALANCER,
    PUBLIC_BALANCER,
)
from clickhouse_byoc.contract.mysql import MYSQL_ENDPOINT
from clickhouse_byoc.contract.names import INGRESS_NAMESPACE
from clickhouse_byoc.contract.serving_state import EndpointStatus
from clickhouse_byoc.operations.cluster import CLIENT_SERVICE, CONFIG_MAP, Cluster
from clickhouse_byoc.operations.services.allowlist import ANYWHERE

INGRESS_PORTS = {
    "ingress-https": "https",
    "ingress-native-tls": "nativesecure",
    MYSQL_ENDPOINT: "mysql",
}
CLUSTER_PORTS = {"http": "http", "native": "native", "https": "https", "native-tls": "nativesecure"}
"""Protocols by the name of the endpoint."""


class Reach(StrEnum):
    PUBLIC = "public"
    PRIVATE = "private"
    PRIVATE_LINK = "privateLink"
    CLUSTER = "cluster"
    UNKNOWN = "unknown"
    """The route passes a load balancer that cannot be read."""


@dataclass(frozen=True, kw_only=True)
class Balancer:
    source_ranges: tuple[str, ...]
    domains: tuple[str, ...]
    """Every name directly below these domains resolves to the load balancer."""


@dataclass(frozen=True, kw_only=True)
class Ingress:
    public: Balancer | None = None
    private: Balancer | None = None
    authority: str = ""
    """The certificate that clients must trust, if the owner has published one."""


@dataclass(frozen=True, kw_only=True)
class Route:
    reach: Reach
    host: str
    ports: dict[str, int]
    """Port numbers by protocol."""
    source_ranges: tuple[str, ...] = ()
    """Networks that its load balancer admits."""


@dataclass(frozen=True, kw_only=True)
class Admission:
    """Whether an address is admitted. None in a field means that it cannot be known."""

    is_comparable: bool
    """Whether the load balancer can see a client with this address."""
    on_allowlist: bool | None
    in_source_ranges: bool | None


def read_ingress(cluster: Cluster) -> Ingress:
    """Does not read the ingress's Secret, because that has the private key."""
    found = {
        each["metadata"]["name"]: each for each in cluster.list(CLIENT_SERVICE, INGRESS_NAMESPACE)
    }
    published = (cluster.find(CONFIG_MAP, AUTHORITY, INGRESS_NAMESPACE) or {}).get("data") or {}
    return Ingress(
        public=balancer_from(found.get(PUBLIC_BALANCER)),
        private=balancer_from(found.get(PRIVATE_BALANCER)),
        authority=certificates_in(published.get(AUTHORITY_KEY, "")),
    )


def balancer_from(service: ReadOnlyDocument | None) -> Balancer | None:
    if service is None:
        return None
    hosts = (service["metadata"].get("annotations") or {}).get(HOSTS_ANNOTATIONS[0], "").split(",")
    return Balancer(
        source_ranges=tuple(service["spec"].get("loadBalancerSourceRanges") or (ANYWHERE,)),
        domains=tuple(each.removeprefix("*.") for each in hosts if each.startswith("*.")),
    )


def certificates_in(pem: str) -> str:
    """Drops everything else in the file, such as a key that was added by mistake."""
    pattern = r"-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\s]+-----END CERTIFICATE-----"
    return "".join(f"{each}\n" for each in re.findall(pattern, pem))


def routes_to(
    name: str, endpoints: Sequence[EndpointStatus], ingress: Ingress, link_domain: str | None
) -> list[Route]:
    """Returns the route with the widest reach first."""
    found = []
    if host := next((each.host for each in endpoints if each.name in INGRESS_PORTS), None):
        ports = {INGRESS_PORTS[e.name]: e.port for e in endpoints if e.name in INGRESS_PORTS}
        first = ingress.public or ingress.private
        reach = Reach.PUBLIC if ingress.public else Reach.PRIVATE if first else Reach.UNKNOWN
        ranges = first.source_ranges if first else ()
        found.append(Route(reach=reach, host=host, ports=ports, source_ranges=ranges))
        if ingress.public and ingress.private and ingress.private.domains:
            host, ranges = f"{name}.{ingress.private.domains[-1]}", ingress.private.source_ranges
            found.append(Route(reach=Reach.PRIVATE, host=host, ports=ports, source_ranges=ranges))
        if link_domain:
            found.append(Route(reach=Reach.PRIVATE_LINK, host=f"{name}.{link_domain}", ports=ports))
    if inner := [each for each in endpoints if each.name in CLUSTER_PORTS]:
        ports = {CLUSTER_PORTS[each.name]: each.port for each in inner}
        found.append(Route(reach=Reach.CLUSTER, host=inner[0].host, ports=ports))
    return found


def admission_of(address: str | None, route: Route, allowlist: Sequence[str]) -> Admission:
    """`address` is the one with which the client has reached another server. A public load
    balancer sees the same only if it is public, and a private one only if it is private."""
    own = ipv4_address(address)
    comparable = own is not None and (
        own.is_global
        if route.reach is Reach.PUBLIC
        else route.reach is Reach.PRIVATE and not (own.is_global or own.is_loopback)
    )

    def is_in(networks: Iterable[str]) -> bool | None:
        parsed = [ipaddress.ip_network(each, strict=False) for each in networks]
        if ipaddress.ip_network(ANYWHERE) in parsed:
            return True
        return any(own in each for each in parsed) if comparable else None

    return Admission(
        is_comparable=comparable,
        on_allowlist=is_in(allowlist) if allowlist else False,
        in_source_ranges=is_in(route.source_ranges),
    )


def ipv4_address(text: str | None) -> ipaddress.IPv4Address | None:
    """The load balancers have no IPv6 addresses."""
    try:
        found = ipaddress.ip_address(text or "")
    except ValueError:
        return None
    return found.ipv4_mapped if isinstance(found, ipaddress.IPv6Address) else found
