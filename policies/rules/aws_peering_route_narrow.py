"""Routes to a peer cover only the networks of the peer."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import ROUTE
from clickhouse_byoc.policies.cidrs import is_everything
from clickhouse_byoc.policies.frameworks import NETWORK_BOUNDARY
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at


def check(props: Props) -> Iterator[str]:
    if "vpcPeeringConnectionId" not in set(props):
        return
    for key in ("destinationCidrBlock", "destinationIpv6CidrBlock"):
        cidr = at(props, key)
        if cidr and is_everything(cidr):
            yield f"The route sends all traffic ({cidr}) to the peer."


RULE = Rule(
    name="aws-peering-route-narrow",
    severity=Severity.HIGH,
    summary="Routes to a peer cover only the networks of the peer.",
    remedy="Set destination_cidr_block to a network of the peer.",
    resource_types=(ROUTE,),
    frameworks=(
        *NETWORK_BOUNDARY,
        "CIS AWS 3.0.0 5.5",
    ),
    check=check,
)
