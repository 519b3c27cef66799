"""Private subnets have no route to an internet gateway."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import ROUTE, SUBNET
from clickhouse_byoc.policies.frameworks import NETWORK_LAYERS
from clickhouse_byoc.policies.rule import Finding, Severity, Stack, StackRule
from clickhouse_byoc.policies.shapes import at

ASSOCIATION = "aws:ec2/routeTableAssociation:RouteTableAssociation"
TABLE = "aws:ec2/routeTable:RouteTable"


def check(stack: Stack) -> Iterator[Finding]:
    """From subnet to association to table to route."""
    for subnet in stack.all(SUBNET):
        if "kubernetes.io/role/internal-elb" not in (at(subnet.props, "tags") or {}):
            continue
        for association in stack.referrers_of(subnet, "subnetId", ASSOCIATION):
            for table in stack.targets_of(association, "routeTableId", TABLE):
                for route in stack.referrers_of(table, "routeTableId", ROUTE):
                    if "gatewayId" in set(route.props):
                        yield route, f"The route links {subnet.name} to an internet gateway."


RULE = StackRule(
    name="byoc-private-subnets-stay-private",
    severity=Severity.CRITICAL,
    summary="Private subnets have no route to an internet gateway.",
    remedy=(
        "Set nat_gateway_id instead of gateway_id on the route, or remove the tag"
        " kubernetes.io/role/internal-elb from the subnet."
    ),
    resource_types=(ROUTE,),
    frameworks=(
        *NETWORK_LAYERS,
        "CIS EKS 1.5.0 5.4.3",
    ),
    check=check,
)
