"""Private subnets are /23 or larger, because every pod needs an IP address."""

from collections.abc import Iterator
from ipaddress import ip_network

from clickhouse_byoc.policies.aws_types import SUBNET
from clickhouse_byoc.policies.frameworks import SUBNET_SIZE
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    cidr = at(props, "cidrBlock")
    if not cidr or "kubernetes.io/role/internal-elb" not in (at(props, "tags") or {}):
        return
    if ip_network(cidr).prefixlen > parameters["longestPrefix"]:
        yield f"{cidr} is too small: the minimum size is /{parameters['longestPrefix']}."


RULE = Rule(
    name="byoc-private-subnet-size",
    severity=Severity.MEDIUM,
    summary="Private subnets are /23 or larger, because every pod needs an IP address.",
    remedy=(
        "Set byoc:network.cidr to a larger network, or provide your own subnets of /23 or larger."
    ),
    resource_types=(SUBNET,),
    frameworks=(*SUBNET_SIZE,),
    parameters={"longestPrefix": 23},
    check=check,
)
