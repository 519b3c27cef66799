"""The Kubernetes Service network does not overlap the VPC or a peer."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import CLUSTER, ROUTE, VPC
from clickhouse_byoc.policies.cidrs import Ranges
from clickhouse_byoc.policies.frameworks import ADDRESSES
from clickhouse_byoc.policies.rule import Finding, Severity, Stack, StackRule
from clickhouse_byoc.policies.shapes import at


def check(stack: Stack) -> Iterator[Finding]:
    """By default, EKS uses 10.100.0.0/16 or 172.20.0.0/16, whichever does not overlap the VPC."""
    others = [vpc.props["cidrBlock"] for vpc in stack.all(VPC)]
    for route in stack.all(ROUTE):
        if "vpcPeeringConnectionId" in set(route.props):
            others.append(route.props["destinationCidrBlock"])
    distinct = list(dict.fromkeys(others))
    networks = Ranges(distinct)
    for cluster in stack.all(CLUSTER):
        services = at(cluster.props, "kubernetesNetworkConfig.serviceIpv4Cidr")
        for place in networks.find_overlaps(services) if services else ():
            yield cluster, f"The Service network {services} overlaps {distinct[place]}."


RULE = StackRule(
    name="byoc-service-cidr-overlap",
    severity=Severity.CRITICAL,
    summary="The Kubernetes Service network does not overlap the VPC or a peer.",
    remedy=(
        "Set byoc:cluster.serviceCidr to a network outside the VPC and its peers, such as"
        " 172.20.0.0/16."
    ),
    resource_types=(CLUSTER,),
    frameworks=(*ADDRESSES,),
    check=check,
)
