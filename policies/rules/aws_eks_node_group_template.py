"""Node groups use a launch template, which configures the hardening of their nodes."""

from collections.abc import Iterator

from clickhouse_byoc.policies.aws_types import NODE_GROUP
from clickhouse_byoc.policies.frameworks import HARDENING
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at


def check(props: Props) -> Iterator[str]:
    if not at(props, "launchTemplate"):
        yield ("The nodes use the AWS defaults, which let every pod reach the metadata service.")


RULE = Rule(
    name="aws-eks-node-group-template",
    severity=Severity.MEDIUM,
    summary="Node groups use a launch template, which configures the hardening of their nodes.",
    remedy="Pass launch_template with http_tokens required and encrypted volumes.",
    resource_types=(NODE_GROUP,),
    frameworks=(*HARDENING,),
    check=check,
)
