"""The VPC of a deployment is /22 or larger, because every pod needs an IP address."""

from collections.abc import Iterator
from ipaddress import ip_network

from clickhouse_byoc.policies.aws_types import VPC
from clickhouse_byoc.policies.frameworks import SUBNET_SIZE
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    cidr = at(props, "cidrBlock")
    if cidr and ip_network(cidr).prefixlen > parameters["longestPrefix"]:
        yield f"{cidr} is too small: the minimum size is /{parameters['longestPrefix']}."


RULE = Rule(
    name="byoc-vpc-size",
    severity=Severity.MEDIUM,
    summary="The VPC of a deployment is /22 or larger, because every pod needs an IP address.",
    remedy="Set byoc:network.cidr to a /22 or larger network; it cannot be changed later.",
    resource_types=(VPC,),
    frameworks=(*SUBNET_SIZE,),
    parameters={"longestPrefix": 22},
    check=check,
)
