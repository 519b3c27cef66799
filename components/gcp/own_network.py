"""The network layer for a customer's network or shared VPC, which is only referenced."""

from dataclasses import dataclass

import pulumi

from clickhouse_byoc.components.gcp.network import Subnet
from clickhouse_byoc.permissions.gcp.names import Scope


@dataclass(frozen=True, kw_only=True)
class OwnNetworkArgs:
    scope: Scope
    network: pulumi.Input[str]
    subnetwork: pulumi.Input[str]
    pods_range: str
    services_range: str
    host_project: str | None = None


class OwnNetwork(pulumi.ComponentResource):
    """Same attributes as Network, but no resources."""

    subnet: Subnet
    nat_addresses: tuple[pulumi.Output[str], ...]
    """This is always empty, because only the network's owner knows its egress addresses."""
    egress: tuple[pulumi.Resource, ...]

    def __init__(
        self, name: str, args: OwnNetworkArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:gcp:OwnNetwork", name, None, opts)
        project = f"projects/{args.host_project or args.scope.project}"
        self.subnet = Subnet(
            network=pulumi.Output.concat(f"{project}/global/networks/", args.network),
            subnetwork=pulumi.Output.concat(
                f"{project}/regions/{args.scope.region}/subnetworks/", args.subnetwork
            ),
            pods_range=args.pods_range,
            services_range=args.services_range,
        )
        self.nat_addresses, self.egress = (), ()
        self.register_outputs(
            {"network": self.subnet.network, "subnetwork": self.subnet.subnetwork}
        )
