"""Load balancers accept only listed networks."""

from collections.abc import Iterator

from clickhouse_byoc.policies.cidrs import open_ranges
from clickhouse_byoc.policies.frameworks import NETWORK_BOUNDARY
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list, at


def check(props: Props) -> Iterator[str]:
    """A load balancer without source ranges admits everyone."""
    if at(props, "spec.type") != "LoadBalancer":
        return
    ranges = as_list(at(props, "spec.loadBalancerSourceRanges"))
    for cidr in open_ranges(ranges) if ranges else ["0.0.0.0/0"]:
        yield f"The load balancer accepts connections from {cidr}."


RULE = Rule(
    name="byoc-load-balancer-sources",
    severity=Severity.CRITICAL,
    summary="Load balancers accept only listed networks.",
    remedy=("Set byoc:endpoints.publicSourceRanges to the networks that may connect."),
    resource_types=("kubernetes:core/v1:Service",),
    frameworks=(*NETWORK_BOUNDARY,),
    check=check,
)
