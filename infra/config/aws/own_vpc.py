"""Deployment into an existing VPC of the customer."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config.section import Finding, Section, pattern_validator

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.stack import AwsStackConfig

VpcId = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"vpc-([0-9a-f]{8}|[0-9a-f]{17})",
            "is not a valid VPC ID",
            "Use an ID such as vpc-0123456789abcdef0",
        )
    ),
]
SubnetId = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"subnet-([0-9a-f]{8}|[0-9a-f]{17})",
            "is not a valid subnet ID",
            "Use an ID such as subnet-0123456789abcdef0",
        )
    ),
]
OWN_EGRESS = "own"


class OwnVpcConfig(Section):
    """The VPC's owner manages its subnets and routes; the deployment changes nothing in them."""

    id: VpcId = Field(description="ID of the VPC", examples=["vpc-0123456789abcdef0"])
    private_subnets: dict[str, SubnetId] = Field(
        description="Subnet for nodes and pods in each of network.zones",
        examples=[{"us-east-1a": "subnet-0123456789abcdef0"}],
    )
    public_subnets: dict[str, SubnetId] = Field(
        {}, description="Subnet for public load balancers in each zone. If empty, there are none"
    )


def check_own_vpc(config: AwsStackConfig) -> Iterator[Finding]:
    network = config.network
    if config.is_onboarding:
        return
    if network.vpc is None:
        if network.egress.value == OWN_EGRESS:
            yield Finding(
                ("network", "egress"),
                "requires a VPC of your own",
                "Use natPerZone, singleNat or none, or set network.vpc",
                also=(("network", "vpc"),),
            )
        return
    yield from check_owner_settings(config)
    yield from subnets_of_zones(config)


def check_owner_settings(config: AwsStackConfig) -> Iterator[Finding]:
    network, also = config.network, (("network", "vpc"),)
    if network.egress.value != OWN_EGRESS:
        yield Finding(
            ("network", "egress"),
            "would create routes and gateways in a VPC that the deployment does not own",
            f"Use {OWN_EGRESS}",
            also,
        )
    if network.flow_logs.value != "none":
        yield Finding(
            ("network", "flowLogs"),
            "would log traffic of a VPC that the deployment does not own",
            "Use none: flow logs are up to the owner of the VPC",
            also,
        )
    if network.interface_endpoints:
        yield Finding(
            ("network", "interfaceEndpoints"),
            "would be created in a VPC that the deployment does not own",
            "Use an empty list: endpoints are up to the owner of the VPC",
            also,
        )
    if config.peering:
        yield Finding(
            ("peering",),
            "would change routes of a VPC that the deployment does not own",
            "Use an empty list, and add the networks to endpoints.privateSourceRanges",
            also,
        )


def subnets_of_zones(config: AwsStackConfig) -> Iterator[Finding]:
    network = config.network
    assert network.vpc is not None
    zones, also = network.zones, (("network", "zones"),)
    private, public = network.vpc.private_subnets, network.vpc.public_subnets
    for name, subnets in (("privateSubnets", private), ("publicSubnets", public)):
        path = ("network", "vpc", name)
        unknown = [zone for zone in subnets if zone not in zones]
        missing = [zone for zone in zones if zone not in subnets]
        if unknown:
            yield Finding(
                path,
                f"has subnets for {', '.join(unknown)}, which network.zones does not list",
                "List only zones of network.zones",
                also,
            )
        if missing and (subnets or subnets is private):
            yield Finding(
                path, f"has no subnet for {', '.join(missing)}", "Add one for each zone", also
            )
    seen: dict[str, str] = {}
    for name, subnets in (("privateSubnets", private), ("publicSubnets", public)):
        for zone, subnet in subnets.items():
            if subnet in seen:
                yield Finding(
                    ("network", "vpc", name, zone),
                    f"is also the subnet of {seen[subnet]}",
                    "Use a separate subnet",
                )
            seen.setdefault(subnet, f"{name}.{zone}")
    if config.endpoints.public_source_ranges and not public:
        yield Finding(
            ("network", "vpc", "publicSubnets"),
            "although endpoints.publicSourceRanges requires a public load balancer",
            "Add a public subnet for each zone",
            also=(("endpoints", "publicSourceRanges"),),
        )
