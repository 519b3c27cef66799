"""VPC peerings of the deployment."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config.aws.identifiers import AccountId, RoleArn
from clickhouse_byoc.infra.config.aws.own_vpc import VpcId
from clickhouse_byoc.infra.config.aws.regions import REGION_ZONES, nearest_regions
from clickhouse_byoc.infra.config.cidr import Cidr
from clickhouse_byoc.infra.config.destinations import destinations_in
from clickhouse_byoc.infra.config.networks import TAILNET, UsedRange, overlaps
from clickhouse_byoc.infra.config.section import Finding, Section, pattern_validator

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.stack import AwsStackConfig

PeeringName = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"[a-z]([a-z0-9-]{0,28}[a-z0-9])?",
            "is not a valid name",
            "Use 1 to 30 lower-case letters, digits and hyphens, beginning with a letter",
        )
    ),
]
RouteTableId = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"rtb-([0-9a-f]{8}|[0-9a-f]{17})",
            "is not a valid route table ID",
            "Use an ID such as rtb-0123456789abcdef0",
        )
    ),
]
SecurityGroupId = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"sg-([0-9a-f]{8}|[0-9a-f]{17})",
            "is not a valid security group ID",
            "Use an ID such as sg-0123456789abcdef0",
        )
    ),
]


class AccepterConfig(Section):
    """The peer's side of the peering, if its owner allows this deployment to configure it."""

    role_arn: RoleArn = Field(
        description="Role in the peer's account, assumed with the caller's own credentials. It"
        " accepts the peering and adds routes back",
        examples=["arn:aws:iam::333333333333:role/peering"],
    )
    route_table_ids: tuple[RouteTableId, ...] = Field(
        (),
        description="Route tables of the peer that get a route to this deployment: list every"
        " private one",
        examples=[["rtb-0123456789abcdef0"]],
    )
    security_group_ids: tuple[SecurityGroupId, ...] = Field(
        (),
        description="Security groups of clients that restrict egress. They get access to the"
        " service ports in this deployment's VPC",
    )
    source_security_group_ids: tuple[SecurityGroupId, ...] = Field(
        (),
        description="Security groups of brokers and databases. They admit this deployment's VPC on"
        " the ports of the destinations in the peer's networks",
    )
    dns_resolution: bool = Field(
        False,
        description="Resolve public DNS names of either VPC to private addresses in the other",
    )


class PeeringConfig(Section):
    """A VPC peering to request. Its owner accepts it, unless `accepter` is set."""

    name: PeeringName = Field(description="Name of the peering", examples=["applications"])
    vpc_id: VpcId = Field(description="VPC to peer with", examples=["vpc-0123456789abcdef0"])
    account: AccountId | None = Field(
        None, description="Account of that VPC; this deployment's account by default"
    )
    region: str | None = Field(
        None, description="Region of that VPC; this deployment's region by default"
    )
    cidrs: tuple[Cidr, ...] = Field(
        min_length=1,
        description="Networks of that VPC that are routed from every private subnet and may"
        " connect",
        examples=[["192.168.0.0/16"]],
    )
    accepter: AccepterConfig | None = Field(
        None, description="Configures the peer's side as well. If not set, its owner does that"
    )


def check_peering(config: AwsStackConfig) -> Iterator[Finding]:
    """AWS cannot route between overlapping networks, and would fail in the middle of an update."""
    yield from check_duplicates(config)
    yield from accepters(config)
    taken: list[UsedRange] = [
        (config.network.cidr, ("network", "cidr"), "this deployment's VPC, nodes and pods"),
        (config.cluster.service_cidr, ("cluster", "serviceCidr"), "the cluster's Services"),
    ]
    if config.tailscale.enabled:
        taken.append((TAILNET, ("tailscale", "enabled"), "the tailnet"))
    for index, peering in enumerate(config.peering):
        if peering.region is not None and peering.region not in REGION_ZONES:
            right = nearest_regions(peering.region)
            yield Finding(("peering", index, "region"), "is not a public AWS region", right)
        groups = peering.accepter.source_security_group_ids if peering.accepter else ()
        if groups and not destinations_in(peering.cidrs, config):
            yield Finding(
                ("peering", index, "accepter", "sourceSecurityGroupIds"),
                "has no effect while no destination is in the networks of the peering",
                "Add the source to byoc:destinations, or remove this key",
                also=(("destinations",), ("peering", index, "cidrs")),
            )
        for position, cidr in enumerate(peering.cidrs):
            taken.append((cidr, ("peering", index, "cidrs", position), f"peering {peering.name}"))
    yield from overlaps(taken, {"peering"})


def check_duplicates(config: AwsStackConfig) -> Iterator[Finding]:
    names = [peering.name for peering in config.peering]
    vpcs = [peering.vpc_id for peering in config.peering]
    for index, (name, vpc) in enumerate(zip(names, vpcs, strict=True)):
        if name in names[:index]:
            yield Finding(("peering", index, "name"), "is used twice", "Use a unique name")
        if vpc in vpcs[:index]:
            yield Finding(
                ("peering", index, "vpcId"),
                f"already has a peering, {names[vpcs.index(vpc)]}",
                "Use one peering for a VPC, with all of its networks",
            )


def accepters(config: AwsStackConfig) -> Iterator[Finding]:
    for index, peering in enumerate(config.peering):
        owner = peering.account or config.account
        if peering.accepter is None or peering.accepter.role_arn.split(":")[4] == owner:
            continue
        yield Finding(
            ("peering", index, "accepter", "roleArn"),
            f"is not a role in account {owner}, which owns {peering.vpc_id}",
            f"Use a role in account {owner}, or set peering[{index}].account to the"
            " account of the role",
            also=(("peering", index, "account"),),
        )
