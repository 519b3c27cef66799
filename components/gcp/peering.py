"""A peering with another network, whose subnetworks Google Cloud then routes to."""

import hashlib
from dataclasses import dataclass

import pulumi
from pulumi_gcp import compute

from clickhouse_byoc.contract.destinations import Destination

MAX_NAME_LENGTH = 63


@dataclass(frozen=True, kw_only=True)
class PeerFirewall:
    """Rules in the other network, which refuses all inbound connections by default."""

    prefix: str
    """The name prefix of the deployment's resources."""
    source_ranges: tuple[str, ...]
    destinations: tuple[Destination, ...]


@dataclass(frozen=True, kw_only=True)
class PeeringArgs:
    name: str
    network: pulumi.Input[str]
    peer: str
    """Path of the other network, projects/.../global/networks/..."""
    both_sides: bool = False
    """If false, the owner of the other network creates its side."""
    after: tuple[pulumi.Resource, ...] = ()
    """Peerings of the same network, which Google Cloud only changes one at a time."""
    firewall: PeerFirewall | None = None


class Peering(pulumi.ComponentResource):
    state: pulumi.Output[str]
    """ACTIVE once the other side exists."""

    def __init__(
        self, name: str, args: PeeringArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:gcp:Peering", name, None, opts)
        here = compute.NetworkPeering(
            name,
            name=args.name,
            network=args.network,
            peer_network=args.peer,
            opts=pulumi.ResourceOptions(parent=self, depends_on=list(args.after)),
        )
        self.state = here.state
        if args.both_sides:
            there = compute.NetworkPeering(
                f"{name}-back",
                name=args.name,
                network=args.peer,
                peer_network=args.network,
                opts=pulumi.ResourceOptions(parent=self, depends_on=[here]),
            )
            self.state = there.state
        if args.firewall is not None:
            self._admit_servers(name, args.peer, args.firewall)
        self.register_outputs({"state": self.state})

    def _admit_servers(self, name: str, peer: str, firewall: PeerFirewall) -> None:
        """Names of rules are unique in a project, which may have several of the peers."""
        for destination in firewall.destinations:
            words = f"{firewall.prefix}-{destination.name}"
            digest = hashlib.sha256(f"{peer}/{words}".encode()).hexdigest()[:6]
            compute.Firewall(
                f"{name}-to-{destination.name}",
                name=f"{words[: MAX_NAME_LENGTH - len(digest) - 1]}-{digest}",
                description=f"Servers of {firewall.prefix}",
                project=peer.split("/")[1],
                network=peer,
                direction="INGRESS",
                source_ranges=list(firewall.source_ranges),
                destination_ranges=list(map(str, destination.networks)),
                allows=[{"protocol": "tcp", "ports": list(map(str, destination.ports))}],
                opts=pulumi.ResourceOptions(parent=self),
            )
