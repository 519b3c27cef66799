"""Role sessions last at most one hour."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import ROLE
from clickhouse_byoc.policies.frameworks import CREDENTIALS
from clickhouse_byoc.policies.rule import Parameters, Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at


def check(props: Props, parameters: Parameters) -> Iterator[str]:
    seconds = at(props, "maxSessionDuration") or 3600
    if seconds > parameters["maximumSeconds"]:
        yield f"A session can last {seconds:g} seconds."


RULE = Rule(
    name="aws-iam-session-duration",
    severity=Severity.LOW,
    summary="Role sessions last at most one hour.",
    remedy="Set max_session_duration to 3600, or remove it.",
    resource_types=(ROLE,),
    frameworks=(*CREDENTIALS,),
    parameters={"maximumSeconds": 3600},
    check=check,
)
