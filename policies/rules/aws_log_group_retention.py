"""Log groups keep their logs for a limited and sufficient time."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import LOG_GROUP
from clickhouse_byoc.policies.frameworks import LOG_RETENTION
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    """Zero means forever, as does no value."""
    days = at(props, "retentionInDays") or 0
    if days == 0:
        yield "The log group keeps its logs forever, at a growing cost."
    elif days < parameters["minimumDays"]:
        yield f"The log group keeps its logs for only {days:g} days."


RULE = Rule(
    name="aws-log-group-retention",
    severity=Severity.MEDIUM,
    summary="Log groups keep their logs for a limited and sufficient time.",
    remedy="Set retention_in_days to 90 or more.",
    resource_types=(LOG_GROUP,),
    frameworks=(*LOG_RETENTION,),
    parameters={"minimumDays": 30},
    check=check,
)
