"""Network load balancers reach pods in every zone."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import LOAD_BALANCER
from clickhouse_byoc.policies.frameworks import AVAILABILITY
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at, is_on


def check(props: Props) -> Iterator[str]:
    """Application load balancers always reach every zone."""
    network = at(props, "loadBalancerType") == "network"
    if network and not is_on(at(props, "enableCrossZoneLoadBalancing")):
        yield "Clients in a zone without a healthy pod get no response."


RULE = Rule(
    name="aws-load-balancer-cross-zone",
    severity=Severity.MEDIUM,
    summary="Network load balancers reach pods in every zone.",
    remedy="Set enable_cross_zone_load_balancing=True.",
    resource_types=(LOAD_BALANCER,),
    frameworks=(*AVAILABILITY,),
    check=check,
)
