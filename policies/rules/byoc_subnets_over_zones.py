"""Private subnets span at least three zones."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import SUBNET
from clickhouse_byoc.policies.frameworks import AVAILABILITY
from clickhouse_byoc.policies.rule import Finding, Parameters, Props, Severity, Stack, StackRule
from clickhouse_byoc.policies.shapes import at


def check(stack: Stack, parameters: Parameters) -> Iterator[Finding]:
    """A stack without subnets uses the customer's, whose zones are unknown. A subnet specifies
    its zone by name or by ID."""
    private = [s for s in stack.all(SUBNET) if is_private(s.props)]
    zones = {zone(subnet.props) for subnet in private}
    if private and len(zones - {None}) < parameters["zones"]:
        known = ", ".join(sorted(zone for zone in zones if zone)) or "no declared zone"
        yield (
            private[0],
            (f"The private subnets are only in {known}, not in {parameters['zones']} zones."),
        )


def zone(props: Props) -> str | None:
    named: str | None = at(props, "availabilityZone") or at(props, "availabilityZoneId")
    return named


def is_private(props: Props) -> bool:
    return "kubernetes.io/role/internal-elb" in (at(props, "tags") or {})


RULE = StackRule(
    name="byoc-subnets-over-zones",
    severity=Severity.HIGH,
    summary="Private subnets span at least three zones.",
    remedy="List three zones in byoc:network.zones.",
    resource_types=(SUBNET,),
    frameworks=(*AVAILABILITY,),
    parameters={"zones": 3},
    check=check,
)
