"""EKS API servers are not open to the whole internet."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import CLUSTER
from clickhouse_byoc.policies.cidrs import open_ranges
from clickhouse_byoc.policies.frameworks import NETWORK_BOUNDARY
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import as_list, at, is_on


def check(props: Props) -> Iterator[str]:
    """By default, AWS opens the endpoint to everyone."""
    if not is_on(True if (on := at(props, "vpcConfig.endpointPublicAccess")) is None else on):
        return
    cidrs = as_list(at(props, "vpcConfig.publicAccessCidrs")) or ["0.0.0.0/0"]
    for cidr in open_ranges(cidrs):
        yield f"The API server accepts connections from {cidr}."


RULE = Rule(
    name="aws-eks-endpoint-not-open",
    severity=Severity.CRITICAL,
    summary="EKS API servers are not open to the whole internet.",
    remedy="Set byoc:cluster.apiAllowedCidrs to the networks that may connect.",
    resource_types=(CLUSTER,),
    frameworks=(
        *NETWORK_BOUNDARY,
        "CIS EKS 1.5.0 5.4.1",
    ),
    check=check,
)
