"""Why AKS would leave a Service without its load balancer."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from ipaddress import ip_address, ip_network

from clickhouse_byoc.infra.azure.arm import Document

PREFIX = "service.beta.kubernetes.io/azure-"
RESERVED_AT_START = 4
"""Azure keeps these addresses of every subnet, and the last one."""


@dataclass(frozen=True, kw_only=True)
class ClusterNetwork:
    node_group: str
    node_subnet: str
    subnets: Mapping[str, Document]
    """The properties of the subnets in the nodes' network, by name; empty if AKS owns it."""
    public_addresses: frozenset[str]
    """Each is `group/name`, in lower case."""


def find_problem(annotations: Mapping[str, str], network: ClusterNetwork) -> str | None:
    asked = {key.removeprefix(PREFIX): value for key, value in annotations.items()}
    subnet = asked.get("load-balancer-internal-subnet", network.node_subnet)
    if asked.get("load-balancer-internal") != "true":
        group = asked.get("load-balancer-resource-group", network.node_group)
        name = asked.get("pip-name")
        if name and f"{group}/{name}".lower() not in network.public_addresses:
            return f"the public IP address {name} is not in the resource group {group}"
    elif problem := address_problem(asked.get("load-balancer-ipv4"), subnet, network):
        return problem
    if asked.get("pls-create") == "true":
        return address_problem(None, asked.get("pls-ip-configuration-subnet", subnet), network)
    return None


def address_problem(address: str | None, subnet: str, network: ClusterNetwork) -> str | None:
    if not network.subnets:
        return None
    if (found := network.subnets.get(subnet)) is None:
        return f"the subnet {subnet} is not in the network of the nodes"
    if found.get("delegations"):
        return f"the subnet {subnet} is delegated to another service"
    if address is None:
        return None
    wanted = ip_address(address)
    for block in map(ip_network, found.get("addressPrefixes") or [found["addressPrefix"]]):
        if wanted in block:
            is_free = int(block[RESERVED_AT_START]) <= int(wanted) < int(block[-1])
            return None if is_free else f"PrivateIPAddressInReservedRange: {address}"
    return f"PrivateIPAddressNotInSubnet: {address} is not in {subnet}"
