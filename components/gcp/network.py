"""The network layer: one regional subnetwork for nodes, pods and Services, with NAT."""

from dataclasses import dataclass
from ipaddress import IPv4Network

import pulumi
from pulumi_gcp import compute

from clickhouse_byoc.components.gcp.labels import Labels
from clickhouse_byoc.permissions.gcp.names import Scope

PODS_RANGE, SERVICES_RANGE = "pods", "services"
MIN_PORTS, MAX_PORTS = 64, 4096
"""Connections of a node to one destination, of which ClickHouse needs many during backups."""
LAST_PRIORITY = 65534


@dataclass(frozen=True, kw_only=True)
class Subnet:
    """The network of a cluster. The ranges are names of the subnetwork's secondary ranges."""

    network: pulumi.Input[str]
    """The ID of the VPC network."""
    subnetwork: pulumi.Input[str]
    """The ID of the nodes' subnetwork."""
    pods_range: pulumi.Input[str]
    """The name of the secondary range for pods."""
    services_range: pulumi.Input[str]
    """The name of the secondary range for Services."""


@dataclass(frozen=True, kw_only=True)
class NetworkArgs:
    scope: Scope
    """The name and the place from which the names of the resources follow."""
    labels: Labels
    """Labels of the resources."""
    nodes: IPv4Network
    """The address range of nodes."""
    pods: IPv4Network
    """The address range of pods."""
    services: IPv4Network
    """The address range of Services."""
    nat_addresses: int = 1
    """Number of public addresses of Cloud NAT."""
    flow_log_share: float = 0.5
    """Share of the connections to log; 0 to log none."""


class Network(pulumi.ComponentResource):
    """Nodes and pods have only private addresses, and reach Google's APIs without NAT."""

    subnet: Subnet
    nat_addresses: tuple[pulumi.Output[str], ...]
    """Public source addresses of the deployment."""
    egress: tuple[pulumi.Resource, ...]
    """Resources that nodes need until the last one is deleted."""

    def __init__(
        self, name: str, args: NetworkArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:gcp:Network", name, None, opts)
        self._name, self._args = name, args
        self._child = pulumi.ResourceOptions(parent=self)
        network = compute.Network(
            f"{name}-vpc",
            name=args.scope.prefix,
            project=args.scope.project,
            auto_create_subnetworks=False,
            routing_mode="REGIONAL",
            opts=self._child,
        )
        subnetwork = self._create_subnetwork(network)
        self.subnet = Subnet(
            network=network.id,
            subnetwork=subnetwork.id,
            pods_range=PODS_RANGE,
            services_range=SERVICES_RANGE,
        )
        if args.flow_log_share:
            self._log_refused(network)
        self.egress = (self._create_nat(network, subnetwork),)
        self.register_outputs({"network": network.id, "subnetwork": subnetwork.id})

    def _create_subnetwork(self, network: compute.Network) -> compute.Subnetwork:
        args = self._args
        logs = {
            "aggregation_interval": "INTERVAL_5_SEC",
            "flow_sampling": args.flow_log_share,
            "metadata": "INCLUDE_ALL_METADATA",
        }
        return compute.Subnetwork(
            f"{self._name}-subnet",
            name=args.scope.prefix,
            project=args.scope.project,
            region=args.scope.region,
            network=network.id,
            ip_cidr_range=str(args.nodes),
            secondary_ip_ranges=[
                {"range_name": PODS_RANGE, "ip_cidr_range": str(args.pods)},
                {"range_name": SERVICES_RANGE, "ip_cidr_range": str(args.services)},
            ],
            private_ip_google_access=True,
            log_config=logs if args.flow_log_share else None,
            opts=self._child,
        )

    def _log_refused(self, network: compute.Network) -> None:
        """Google refuses these connections anyway, but writes no log of them."""
        compute.Firewall(
            f"{self._name}-refused",
            name=f"{self._args.scope.prefix}-refused",
            project=self._args.scope.project,
            network=network.id,
            direction="INGRESS",
            priority=LAST_PRIORITY,
            source_ranges=["0.0.0.0/0"],
            denies=[{"protocol": "all"}],
            log_config={"metadata": "INCLUDE_ALL_METADATA"},
            opts=self._child,
        )

    def _create_nat(
        self, network: compute.Network, subnetwork: compute.Subnetwork
    ) -> compute.RouterNat:
        scope = self._args.scope
        place = {"project": scope.project, "region": scope.region}
        addresses = [
            compute.Address(
                f"{self._name}-nat-{index}",
                name=f"{scope.prefix}-nat-{index}",
                address_type="EXTERNAL",
                labels=self._args.labels.common(),
                opts=self._child,
                **place,
            )
            for index in range(1, self._args.nat_addresses + 1)
        ]
        self.nat_addresses = tuple(address.address for address in addresses)
        router = compute.Router(
            f"{self._name}-router",
            name=scope.prefix,
            network=network.id,
            opts=self._child,
            **place,
        )
        return compute.RouterNat(
            f"{self._name}-nat",
            name=scope.prefix,
            router=router.name,
            nat_ip_allocate_option="MANUAL_ONLY",
            nat_ips=[address.self_link for address in addresses],
            source_subnetwork_ip_ranges_to_nat="LIST_OF_SUBNETWORKS",
            subnetworks=[{"name": subnetwork.id, "source_ip_ranges_to_nats": ["ALL_IP_RANGES"]}],
            enable_dynamic_port_allocation=True,
            min_ports_per_vm=MIN_PORTS,
            max_ports_per_vm=MAX_PORTS,
            log_config={"enable": True, "filter": "ERRORS_ONLY"},
            opts=self._child,
            **place,
        )
