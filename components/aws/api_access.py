"""A security group for the API server's private endpoint.

The group that EKS creates only admits its own members, nodes and pods.
https://docs.aws.amazon.com/eks/latest/userguide/cluster-endpoint.html
"""

from dataclasses import dataclass
from ipaddress import IPv4Network

import pulumi
from pulumi_aws import ec2, vpc

from clickhouse_byoc.components.aws.tags import Tags
from clickhouse_byoc.permissions.aws.names import Scope

API_PORT = 443


@dataclass(frozen=True, kw_only=True)
class ApiAccessArgs:
    scope: Scope
    tags: Tags
    vpc_id: pulumi.Input[str]
    networks: tuple[IPv4Network, ...]


class ApiAccess(pulumi.ComponentResource):
    """Nodes are not in this group, so it opens no access to them."""

    group_id: pulumi.Output[str]

    def __init__(
        self, name: str, args: ApiAccessArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:aws:ApiAccess", name, None, opts)
        child = pulumi.ResourceOptions(parent=self)
        tags = args.tags.named(f"{args.scope.prefix}-api")
        group = ec2.SecurityGroup(
            f"{name}-group",
            name=f"{args.scope.prefix}-api",
            description="HTTPS to the Kubernetes API server",
            vpc_id=args.vpc_id,
            tags=tags,
            opts=child,
        )
        for network in args.networks:
            vpc.SecurityGroupIngressRule(
                f"{name}-{str(network).replace('/', '-')}",
                security_group_id=group.id,
                description=f"HTTPS from {network}",
                cidr_ipv4=str(network),
                ip_protocol="tcp",
                from_port=API_PORT,
                to_port=API_PORT,
                tags=tags,
                opts=child,
            )
        self.group_id = group.id
        self.register_outputs({"group_id": self.group_id})
