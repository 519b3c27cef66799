"""The tables of the proxy, from the services in the cluster."""

from __future__ import annotations

import ipaddress
import zlib
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.ingress import Table, host_name
from clickhouse_byoc.contract.mysql import mysql_user
from clickhouse_byoc.contract.names import SERVICE_LABEL, SERVING_LABEL, WAREHOUSE_LABEL
from clickhouse_byoc.contract.outline import outline_from
from clickhouse_byoc.contract.routing import Placement
from clickhouse_byoc.contract.service_status import service_status_of
from clickhouse_byoc.contract.unreadable import parse_readable
from clickhouse_byoc.ingress.directory import Replica
from clickhouse_byoc.ingress.host_names import HostNames

BITS_PER_DIGIT = 4
Tables = dict[Table, dict[str, str]]


@dataclass(frozen=True, kw_only=True)
class RoutedService:
    name: str
    client_service: str
    """Name of the Kubernetes Service that leads to its replicas, or to the activator."""
    admitted: tuple[str, ...]
    """Beginnings of client addresses, as `address_prefixes` writes them."""
    read_only: bool = False
    mysql: bool = False
    placement: Placement | None = None


def routed_service(document: ReadOnlyDocument) -> RoutedService | None:
    """Parses one of our Service objects. A service gets no new clients while it is being deleted,
    or while its allow-list cannot be read."""
    service = next(iter(parse_readable(outline_from, [document])), None)
    if service is None or service.deleting:
        return None
    placement = service_status_of(document).placement
    return RoutedService(
        name=service.name,
        client_service=f"{service.warehouse}-{service.name}",
        admitted=tuple(begin for cidr in service.allowed_cidrs for begin in address_prefixes(cidr))
        if service.allowed_cidrs
        else ("",),
        read_only=service.read_only,
        mysql=service.mysql,
        placement=placement and replace(placement, postponed=None, to_disconnect=()),
    )


def running_replica(pod: ReadOnlyDocument) -> Replica | None:
    """Returns None while the server pod has no address, and after its server has ended for good."""
    meta, status = pod["metadata"], pod.get("status") or {}
    if not status.get("podIP") or status.get("phase") in ("Failed", "Succeeded"):
        return None
    labels, stopping = meta["labels"], "deletionTimestamp" in meta
    conditions = {each["type"]: each["status"] for each in status.get("conditions") or ()}
    is_admitted = labels.get(SERVING_LABEL) == "true"
    return Replica(
        name=meta["name"].removesuffix("-0"),
        address=status["podIP"],
        client_service=f"{labels[WAREHOUSE_LABEL]}-{labels[SERVICE_LABEL]}",
        warehouse=labels[WAREHOUSE_LABEL],
        serving=is_admitted and conditions.get("Ready") == "True" and not stopping,
    )


def address_prefixes(cidr: str) -> Iterator[str]:
    """The proxy compares text, so a network becomes the digits that its addresses begin with.

    The number of digits comes first, because it distinguishes IPv4 from IPv6.
    """
    network = ipaddress.ip_network(cidr, strict=False)
    digits = network.max_prefixlen // BITS_PER_DIGIT
    fixed = -(-network.prefixlen // BITS_PER_DIGIT)
    for part in network.subnets(new_prefix=fixed * BITS_PER_DIGIT):
        yield f"{digits}/{int(part.network_address):0{digits}X}"[: len(f"{digits}/") + fixed]


def tables(
    services: Iterable[RoutedService], addresses: Mapping[str, str], names: HostNames
) -> Tables:
    """Includes only services that have an address: the others cannot be reached yet.

    A service's own name wins over a name that is derived from another one: `x-private` is a
    service, and also the private name of `x`.
    """
    reachable = {each.client_service: each for each in services if each.client_service in addresses}
    hosts: dict[str, str] = {}
    for pattern in names.own_first:
        for client_service, service in sorted(reachable.items()):
            hosts.setdefault(host_name(pattern, service.name), client_service)
    fixed = {host.lower(): to for host, to in names.fixed.items() if to in reachable}
    return {
        Table.HOSTS: hosts | fixed,
        Table.ADDRESSES: {name: addresses[name] for name in sorted(reachable)},
        Table.CLIENTS: {
            f"{client_service}/{begin}": "1"
            for client_service, service in sorted(reachable.items())
            for begin in service.admitted
        },
        Table.MYSQL: {
            key: value
            for client_service, service in sorted(reachable.items())
            if service.mysql
            for key, value in (
                (mysql_user(service.name), client_service),
                (f"on/{client_service}", "1"),
            )
        },
    }


def replica_rows(replicas: Iterable[Replica]) -> dict[str, str]:
    rows: dict[str, str] = {}
    for replica in sorted(each for each in replicas if each.serving):
        service, number = replica.client_service, zlib.crc32(replica.name.encode())
        index = int(rows.get(service, 0))
        rows[service] = str(index + 1)
        rows[f"{service}/{index}"] = str(number)
        rows[f"{service}/id/{number}"] = replica.address
    return rows
