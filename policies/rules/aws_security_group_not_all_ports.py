"""No security group opens all ports to a network."""

from collections.abc import Iterator

from clickhouse_byoc.policies.frameworks import NETWORK_BOUNDARY
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.security_groups import INBOUND, openings


def check(props: Props) -> Iterator[str]:
    """A rule may open all ports to another security group."""
    for opening in openings(props):
        if opening.is_all and opening.cidrs:
            yield f"The security group opens every port to {', '.join(opening.cidrs)}."


RULE = Rule(
    name="aws-security-group-not-all-ports",
    severity=Severity.HIGH,
    summary="No security group opens all ports to a network.",
    remedy="Set protocol, from_port and to_port to the ports that are needed.",
    resource_types=INBOUND,
    frameworks=(*NETWORK_BOUNDARY,),
    check=check,
)
