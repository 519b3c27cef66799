"""Nodes do not accept SSH logins."""

from clickhouse_byoc.policies.aws_types import NODE_GROUP
from clickhouse_byoc.policies.frameworks import NETWORK_BOUNDARY
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import forbid_value

RULE = Rule(
    name="aws-eks-no-remote-access",
    severity=Severity.HIGH,
    summary="Nodes do not accept SSH logins.",
    remedy=("Remove remote_access; use kubectl debug or Session Manager instead."),
    resource_types=(NODE_GROUP,),
    frameworks=(*NETWORK_BOUNDARY,),
    check=forbid_value("remoteAccess", "The node group enables SSH access to its nodes."),
)
