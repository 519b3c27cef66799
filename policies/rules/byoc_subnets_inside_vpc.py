"""Subnets are inside their VPC and do not overlap."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import SUBNET, VPC
from clickhouse_byoc.policies.cidrs import Ranges, is_inside
from clickhouse_byoc.policies.frameworks import ADDRESSES
from clickhouse_byoc.policies.rule import Finding, Severity, Stack, StackRule


def check(stack: Stack) -> Iterator[Finding]:
    for vpc in stack.all(VPC):
        subnets = stack.referrers_of(vpc, "vpcId", SUBNET)
        placed = [(s, s.props["cidrBlock"]) for s in subnets if "cidrBlock" in set(s.props)]
        earlier = Ranges()
        for subnet, cidr in placed:
            if not is_inside(cidr, vpc.props["cidrBlock"]):
                yield subnet, f"{cidr} is outside the VPC network {vpc.props['cidrBlock']}."
            for other, taken in map(placed.__getitem__, earlier.find_overlaps(cidr)):
                yield subnet, f"{cidr} overlaps {taken}, the network of {other.name}."
            earlier.add(cidr)


RULE = StackRule(
    name="byoc-subnets-inside-vpc",
    severity=Severity.HIGH,
    summary="Subnets are inside their VPC and do not overlap.",
    remedy="Set cidr_block to an unused part of the VPC network.",
    resource_types=(SUBNET,),
    frameworks=(*ADDRESSES,),
    check=check,
)
