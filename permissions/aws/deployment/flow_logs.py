"""Permissions to write flow logs to the deployment's log group."""

from clickhouse_byoc.permissions.aws.conditions import IN_REGION
from clickhouse_byoc.permissions.aws.rows import grants

GROUP = "arn:{partition}:logs:{region}:{account}:log-group:/byoc/{prefix}/flow-logs"

# The five actions in https://docs.aws.amazon.com/vpc/latest/userguide/flow-logs-iam-role.html.
FLOW_LOGS = (
    *grants("logs: CreateLogStream PutLogEvents", f"{GROUP}:*", component="flow-logs"),
    *grants("logs: CreateLogGroup DescribeLogStreams", GROUP, f"{GROUP}:*", component="flow-logs"),
    *grants(
        "logs: DescribeLogGroups",
        "*",
        component="flow-logs",
        conditions=(IN_REGION,),
        reason="This call searches by prefix and does not support resources.",
    ),
)
