"""Network policies that only allow the declared connections."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from ipaddress import IPv4Network
from typing import Any

import pulumi_kubernetes as k8s

from clickhouse_byoc.components.kubernetes.deployment import Deployment
from clickhouse_byoc.components.kubernetes.flows import HTTPS, Flow, Network, Pods, Port, tcp
from clickhouse_byoc.components.kubernetes.labels import NAMESPACE_NAME_LABEL, metadata, selector
from clickhouse_byoc.components.kubernetes.names import PERMANENT, Namespace
from clickhouse_byoc.components.kubernetes.workload import Children
from clickhouse_byoc.contract.destinations import METADATA_SERVICE, Destination
from clickhouse_byoc.contract.names import WAREHOUSE_LABEL
from clickhouse_byoc.contract.pod_range import includes_all_pods

COMPONENT = "network"
EVERYWHERE = IPv4Network("0.0.0.0/0")

Rule = dict[str, Any]


@dataclass(frozen=True, kw_only=True)
class Clients:
    """Networks that may connect through the load balancers."""

    public: tuple[str, ...] = ()
    private: tuple[str, ...] = ()


@dataclass(frozen=True, kw_only=True)
class Surroundings:
    """Address ranges of endpoints that are not pods of the deployment."""

    deployment: Deployment
    clients: Clients = field(default_factory=Clients)

    def peers(self, network: Network) -> list[Rule]:
        if network is Network.DNS:
            cloud = self.deployment.cloud
            others = cloud.guest.dns_cidrs if cloud.guest else ()
            servers = [_name_servers(app) for app in cloud.pod_network.dns_apps]
            return [*servers, *({"ip_block": {"cidr": cidr}} for cidr in others)]
        if network is Network.ANYWHERE or self.is_token_service(network):
            return [_without_metadata_service(EVERYWHERE)]
        addresses = self.deployment.addresses
        cidrs: Mapping[Network, Sequence[str]] = {
            # Includes both, because some plugins apply policies before the Service address is
            # translated and some after.
            Network.API_SERVER: (*addresses.vpc_cidrs, *filter(None, [addresses.service_cidr])),
            Network.VPC: addresses.vpc_cidrs,
            Network.NODES: addresses.vpc_cidrs,
            Network.SERVICES: addresses.service_cidrs,
            Network.POD_IDENTITY: (self.deployment.cloud.pod_identity.agent or "",),
            Network.PUBLIC_CLIENTS: self.clients.public,
            Network.PRIVATE_CLIENTS: self.clients.private,
        }
        peers: list[Rule] = [{"ip_block": {"cidr": cidr}} for cidr in cidrs[network]]
        pod_cidr = self.deployment.unmatched_pod_cidr
        if network is Network.PRIVATE_CLIENTS and includes_all_pods(cidrs[network], pod_cidr):
            peers.append({"namespace_selector": {}})
        return peers

    def is_token_service(self, end: Pods | Network) -> bool:
        """A cloud without an agent gives credentials at public addresses, which change."""
        return end is Network.POD_IDENTITY and self.deployment.cloud.pod_identity.agent is None

    def can_name(self, end: Pods | Network) -> bool:
        """Only a rule without peers matches nodes, if address ranges do not."""
        return end is not Network.NODES or self.deployment.cloud.pod_network.matches_by_address

    def ports(self, end: Pods | Network, ports: tuple[Port, ...]) -> list[Rule]:
        numbers = list(HTTPS if self.is_token_service(end) else ports)
        api_server = Port(number=self.deployment.addresses.api_server_port)
        if end is Network.API_SERVER and api_server not in numbers:
            numbers.append(api_server)
        if end is Network.POD_IDENTITY:
            numbers += tcp(*self.deployment.cloud.pod_identity.more_ports)
        return [
            {"port": port.number, "protocol": port.protocol}
            | ({"end_port": port.last} if port.last else {})
            for port in numbers
        ]


def create_default_deny(
    children: Children, deployment: Deployment, namespaces: tuple[Namespace, ...] = PERMANENT
) -> None:
    for namespace in namespaces:
        k8s.networking.v1.NetworkPolicy(
            f"{children.prefix}-{namespace}-default-deny",
            metadata=metadata(deployment, "default-deny", COMPONENT, namespace=namespace),
            spec={"pod_selector": {}, "policy_types": ["Ingress", "Egress"]},
            opts=children.options(),
        )


def create_flow_policies(
    children: Children,
    deployment: Deployment,
    flows: tuple[Flow, ...],
    surroundings: Surroundings,
    namespaces: tuple[Namespace, ...],
) -> None:
    """Policies for the connections from and to these namespaces, one per app."""
    for namespace in namespaces:
        for pods in pods_of(namespace, flows):
            name = pods.name
            k8s.networking.v1.NetworkPolicy(
                f"{children.prefix}-{namespace}-{name}",
                metadata=metadata(deployment, name, COMPONENT, namespace=namespace),
                spec=policy_spec(pods, flows, surroundings),
                opts=children.options(),
            )
    for flow in flows:
        source = flow.source
        if (
            flow.target is Network.DNS
            and isinstance(source, Pods)
            and source.namespace in namespaces
        ):
            allow_node_dns(children, deployment, source, flow.ports)


def allow_node_dns(
    children: Children, deployment: Deployment, pods: Pods, ports: tuple[Port, ...]
) -> None:
    """No peer of a NetworkPolicy matches the node. Cilium matches its cache by address until 1.16,
    and as `host` from 1.17.

    Cilium denies all other egress of the selected pods, as their NetworkPolicy does already.
    """
    cidrs = deployment.cloud.pod_network.node_dns_cidrs
    if not cidrs:
        return
    name = f"{pods.name}-node-dns"
    to_ports = [
        {"ports": [{"port": str(each.number), "protocol": each.protocol} for each in ports]}
    ]
    k8s.apiextensions.CustomResource(
        f"{children.prefix}-{pods.namespace}-{name}",
        api_version="cilium.io/v2",
        kind="CiliumNetworkPolicy",
        metadata=metadata(deployment, name, COMPONENT, namespace=pods.namespace),
        spec={
            "endpointSelector": {"matchLabels": _pod_selector(pods).get("match_labels", {})},
            "egress": [
                {"toCIDR": list(cidrs), "toPorts": to_ports},
                {"toEntities": ["host"], "toPorts": to_ports},
            ],
        },
        opts=children.options(),
    )


def pods_of(namespace: Namespace, flows: tuple[Flow, ...]) -> list[Pods]:
    """The apps with connections in this namespace, in the order of the rows."""
    ends = [end for flow in flows for end in (flow.source, flow.target)]
    return list(
        dict.fromkeys(end for end in ends if isinstance(end, Pods) and end.namespace == namespace)
    )


def policy_spec(pods: Pods, flows: tuple[Flow, ...], surroundings: Surroundings) -> Rule:
    inbound = [
        {"from": peers, "ports": surroundings.ports(flow.target, flow.ports)}
        for flow in flows
        if flow.target == pods and (peers := _peers(flow.source, surroundings))
    ]
    outbound = [
        rule for flow in flows if flow.source == pods for rule in _outbound(flow, surroundings)
    ]
    return {
        "pod_selector": _pod_selector(pods),
        "policy_types": ["Ingress", "Egress"],
        **({"ingress": inbound} if inbound else {}),
        **({"egress": outbound} if outbound else {}),
    }


def _outbound(flow: Flow, surroundings: Surroundings) -> list[Rule]:
    if flow.target is Network.DESTINATIONS:
        return [
            _to_destination(each, surroundings) for each in surroundings.deployment.destinations
        ]
    if flow.target is Network.OBJECT_STORE:
        return _to_object_store(surroundings)
    peers = _peers(flow.target, surroundings)
    named = {"to": peers} if surroundings.can_name(flow.target) else {}
    return [named | {"ports": surroundings.ports(flow.target, flow.ports)}] if peers else []


def _to_object_store(surroundings: Surroundings) -> list[Rule]:
    """Policies see the port of the store's pods, which can differ from that of their Service."""
    guest = surroundings.deployment.cloud.guest
    if guest is None:
        return []
    if guest.store_namespace:
        pods = {"match_labels": {NAMESPACE_NAME_LABEL: guest.store_namespace}}
        ports = surroundings.ports(Network.OBJECT_STORE, (Port(number=1, last=65535),))
        return [{"to": [{"namespace_selector": pods}], "ports": ports}]
    if tcp(guest.store_port) == HTTPS:
        return []
    ports = surroundings.ports(Network.OBJECT_STORE, tcp(guest.store_port))
    return [{"to": surroundings.peers(Network.VPC), "ports": ports}]


def _to_destination(destination: Destination, surroundings: Surroundings) -> Rule:
    ports = tuple(
        Port(number=each.first, last=each.last if each.last > each.first else None)
        for each in destination.ports
    )
    return {
        "to": [_without_metadata_service(network) for network in destination.networks],
        "ports": surroundings.ports(Network.DESTINATIONS, ports),
    }


def _without_metadata_service(network: IPv4Network) -> Rule:
    excepted = {"except": [f"{METADATA_SERVICE}/32"]} if METADATA_SERVICE in network else {}
    return {"ip_block": {"cidr": str(network), **excepted}}


def _peers(end: Pods | Network, surroundings: Surroundings) -> list[Rule]:
    if isinstance(end, Network):
        return surroundings.peers(end)
    return [
        {
            "namespace_selector": {"match_labels": {NAMESPACE_NAME_LABEL: end.namespace}},
            "pod_selector": _pod_selector(end),
        }
    ]


def _name_servers(app: str) -> Rule:
    return {
        "namespace_selector": {"match_labels": {NAMESPACE_NAME_LABEL: "kube-system"}},
        "pod_selector": {"match_labels": {"k8s-app": app}},
    }


def _pod_selector(pods: Pods) -> Rule:
    if pods.app is None:
        return {}
    own = {WAREHOUSE_LABEL: pods.warehouse} if pods.warehouse else {}
    return {"match_labels": selector(pods.app) | own}
