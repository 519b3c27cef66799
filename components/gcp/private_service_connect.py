"""Private Service Connect: offers an internal load balancer to networks of the listed projects."""

from dataclasses import dataclass

import pulumi
from pulumi_gcp import compute

from clickhouse_byoc.permissions.gcp.names import Scope


@dataclass(frozen=True, kw_only=True)
class PrivateServiceConnectArgs:
    scope: Scope
    load_balancer: pulumi.Input[str]
    """Link of its forwarding rule."""
    accepted_projects: tuple[str, ...]
    connection_limit: int
    """The maximum number of endpoints per project."""
    nat_subnetwork: pulumi.Input[str]


class PrivateServiceConnect(pulumi.ComponentResource):
    """The service attachment. Other projects cannot connect."""

    service_attachment: pulumi.Output[str]
    """What consumers need to create their endpoints."""

    def __init__(
        self,
        name: str,
        args: PrivateServiceConnectArgs,
        opts: pulumi.ResourceOptions | None = None,
    ) -> None:
        super().__init__("byoc:gcp:PrivateServiceConnect", name, None, opts)
        attachment = compute.ServiceAttachment(
            name,
            name=args.scope.prefix,
            project=args.scope.project,
            region=args.scope.region,
            connection_preference="ACCEPT_MANUAL",
            consumer_accept_lists=[
                {"project_id_or_num": project, "connection_limit": args.connection_limit}
                for project in args.accepted_projects
            ],
            reconcile_connections=True,
            enable_proxy_protocol=False,
            nat_subnets=[args.nat_subnetwork],
            target_service=args.load_balancer,
            opts=pulumi.ResourceOptions(parent=self),
        )
        self.service_attachment = attachment.id
        self.register_outputs({"service_attachment": self.service_attachment})


@dataclass(frozen=True, kw_only=True)
class NatSubnetworkArgs:
    scope: Scope
    network: pulumi.Input[str]
    cidr: str


class NatSubnetwork(pulumi.ComponentResource):
    """Connections of consumers have addresses of this subnetwork, which nothing else can use."""

    subnetwork: pulumi.Output[str]

    def __init__(
        self, name: str, args: NatSubnetworkArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:gcp:NatSubnetwork", name, None, opts)
        subnetwork = compute.Subnetwork(
            name,
            name=f"{args.scope.prefix}-psc",
            project=args.scope.project,
            region=args.scope.region,
            network=args.network,
            ip_cidr_range=args.cidr,
            purpose="PRIVATE_SERVICE_CONNECT",
            opts=pulumi.ResourceOptions(parent=self),
        )
        self.subnetwork = subnetwork.id
        self.register_outputs({"subnetwork": self.subnetwork})
