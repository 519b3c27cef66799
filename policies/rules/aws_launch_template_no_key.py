"""Nodes have no SSH key."""

from clickhouse_byoc.policies.aws_types import LAUNCH_TEMPLATE
from clickhouse_byoc.policies.frameworks import CREDENTIALS
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import forbid_value

RULE = Rule(
    name="aws-launch-template-no-key",
    severity=Severity.MEDIUM,
    summary="Nodes have no SSH key.",
    remedy="Remove key_name; use Session Manager or kubectl debug instead.",
    resource_types=(LAUNCH_TEMPLATE,),
    frameworks=(*CREDENTIALS,),
    check=forbid_value("keyName", "Anyone with the SSH key can log in to every node."),
)
