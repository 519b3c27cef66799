"""Reserved addresses of the load balancers, so that DNS records stay right."""

from dataclasses import dataclass

import pulumi
from pulumi_gcp import compute, dns

from clickhouse_byoc.components.gcp.labels import Labels
from clickhouse_byoc.permissions.gcp.names import Scope

TTL_S = 300


@dataclass(frozen=True, kw_only=True)
class EndpointArgs:
    scope: Scope
    labels: Labels
    exposure: str
    """public or private."""
    subnetwork: pulumi.Input[str] | None = None
    """Set this for a private address."""
    hosts: tuple[str, ...] = ()
    dns_zone: pulumi.Input[str] | None = None
    """Zone for the records of the hosts; None to create none."""


class Endpoint(pulumi.ComponentResource):
    """The address of a load balancer, with the DNS names that lead to it."""

    address: pulumi.Output[str]

    def __init__(
        self, name: str, args: EndpointArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:gcp:Endpoint", name, None, opts)
        child = pulumi.ResourceOptions(parent=self)
        private = args.subnetwork is not None
        address = compute.Address(
            name,
            name=address_name(args.scope, args.exposure),
            project=args.scope.project,
            region=args.scope.region,
            address_type="INTERNAL" if private else "EXTERNAL",
            purpose="GCE_ENDPOINT" if private else None,
            subnetwork=args.subnetwork,
            labels=args.labels.common(),
            opts=child,
        )
        self.address = address.address
        for host in args.hosts if args.dns_zone is not None else ():
            dns.RecordSet(
                f"{name}-{host}",
                project=args.scope.project,
                managed_zone=args.dns_zone,
                name=f"{host}.",
                type="A",
                ttl=TTL_S,
                rrdatas=[address.address],
                opts=child,
            )
        self.register_outputs({"address": self.address})


def address_name(scope: Scope, exposure: str) -> str:
    """Services name the address, not its value, so no output is needed."""
    return f"{scope.prefix}-{exposure}"
