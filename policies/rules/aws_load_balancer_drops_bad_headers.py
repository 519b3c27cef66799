"""Application load balancers drop invalid headers."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import LOAD_BALANCER
from clickhouse_byoc.policies.frameworks import HARDENING
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at, is_on


def check(props: Props) -> Iterator[str]:
    kind = at(props, "loadBalancerType") or "application"
    if kind == "application" and not is_on(at(props, "dropInvalidHeaderFields")):
        yield "The load balancer forwards invalid headers, which enables request smuggling."


RULE = Rule(
    name="aws-load-balancer-drops-bad-headers",
    severity=Severity.MEDIUM,
    summary="Application load balancers drop invalid headers.",
    remedy="Set drop_invalid_header_fields=True.",
    resource_types=(LOAD_BALANCER,),
    frameworks=(*HARDENING,),
    check=check,
)
