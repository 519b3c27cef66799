"""VPC flow logs."""

from dataclasses import dataclass
from datetime import timedelta

import pulumi
from pulumi_aws import cloudwatch, ec2

from clickhouse_byoc.components.aws.tags import Tags
from clickhouse_byoc.permissions.aws.names import Scope

AGGREGATION_SECONDS = 60


@dataclass(frozen=True, kw_only=True)
class FlowLogTarget:
    """Which traffic to log, where to, and with which role."""

    traffic: str
    """ALL or REJECT."""
    retention: timedelta
    """How long CloudWatch keeps the logs."""
    role_arn: pulumi.Input[str]
    """The role that delivers them: `flow-logs` in `role_arns` of `Access`."""
    key_arn: pulumi.Input[str]
    """The KMS key of the log group."""


@dataclass(frozen=True, kw_only=True)
class FlowLogsArgs:
    scope: Scope
    tags: Tags
    vpc_id: pulumi.Input[str]
    target: FlowLogTarget


class FlowLogs(pulumi.ComponentResource):
    """Flow logs of a VPC, in an encrypted log group."""

    def __init__(
        self, name: str, args: FlowLogsArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:aws:FlowLogs", name, None, opts)
        group = cloudwatch.LogGroup(
            name,
            name=f"/byoc/{args.scope.prefix}/flow-logs",
            retention_in_days=args.target.retention.days,
            kms_key_id=args.target.key_arn,
            tags=args.tags.named(f"{args.scope.prefix}-flow-logs"),
            opts=pulumi.ResourceOptions(parent=self),
        )
        ec2.FlowLog(
            name,
            vpc_id=args.vpc_id,
            traffic_type=args.target.traffic,
            log_destination_type="cloud-watch-logs",
            log_destination=group.arn,
            iam_role_arn=args.target.role_arn,
            max_aggregation_interval=AGGREGATION_SECONDS,
            tags=args.tags.named(f"{args.scope.prefix}-flow-logs"),
            # Any change replaces it, and AWS may refuse a second one to the same log group.
            opts=pulumi.ResourceOptions(parent=self, delete_before_replace=True),
        )
        self.register_outputs({})
