"""Networks of peers do not overlap the VPC."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import ROUTE, VPC
from clickhouse_byoc.policies.cidrs import Ranges
from clickhouse_byoc.policies.frameworks import ADDRESSES
from clickhouse_byoc.policies.rule import Finding, Severity, Stack, StackRule
from clickhouse_byoc.policies.shapes import at


def check(stack: Stack) -> Iterator[Finding]:
    vpcs = stack.all(VPC)
    networks = Ranges(vpc.props["cidrBlock"] for vpc in vpcs)
    for route in stack.all(ROUTE):
        if "vpcPeeringConnectionId" not in set(route.props):
            continue
        cidr = at(route.props, "destinationCidrBlock")
        for vpc in map(vpcs.__getitem__, networks.find_overlaps(cidr) if cidr else ()):
            yield (
                route,
                (f"The peer's network {cidr} overlaps the VPC network {vpc.props['cidrBlock']}."),
            )


RULE = StackRule(
    name="byoc-peer-cidr-overlap",
    severity=Severity.CRITICAL,
    summary="Networks of peers do not overlap the VPC.",
    remedy="Set byoc:network.cidr to another network, or peer only with networks outside it.",
    resource_types=(ROUTE,),
    frameworks=(*ADDRESSES,),
    check=check,
)
