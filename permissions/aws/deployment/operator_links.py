"""Permissions for telemetry and for the operator's access to the cluster."""

from clickhouse_byoc.permissions.aws.conditions import CARRIES_TAG, IN_ACCOUNT, IN_REGION
from clickhouse_byoc.permissions.aws.deployment.storage import BACKUP, DATA, MONITORING
from clickhouse_byoc.permissions.aws.rows import Grant, grants


def assume_in_operator_account(component: str, role: str) -> tuple[Grant, ...]:
    """No permissions in this account: a role in the operator's account has the permissions for
    the target. The session tags of the pod are passed on to it."""
    return tuple(
        grants(
            "sts: AssumeRole TagSession",
            "arn:{partition}:iam::{operator_account}:role/" + role,
            component=component,
        )
    )


STATE_EXPORTER = assume_in_operator_account("state-exporter", "*-state-exporter")
SCRAPER = assume_in_operator_account("clickhouse-scraper", "*-clickhouse-scraper")

DATA_PLANE_MANAGEMENT = (
    *grants(
        "eks: DescribeCluster",
        "arn:{partition}:eks:{region}:{account}:cluster/{cluster}",
        component="data-plane-mgmt",
        conditions=(CARRIES_TAG,),
    ),
    *grants(
        "eks: DescribeNodegroup",
        "arn:{partition}:eks:{region}:{account}:nodegroup/{cluster}/*/*",
        component="data-plane-mgmt",
        conditions=(CARRIES_TAG,),
    ),
    *grants(
        "s3: ListBucket GetEncryptionConfiguration GetBucketVersioning GetLifecycleConfiguration"
        " GetMetricsConfiguration",
        DATA,
        BACKUP,
        MONITORING,
        component="data-plane-mgmt",
        conditions=(IN_ACCOUNT,),
    ),
    *grants(
        "elasticloadbalancing: DescribeLoadBalancers DescribeTargetHealth",
        "*",
        component="data-plane-mgmt",
        conditions=(IN_REGION,),
        reason="Describe calls of Elastic Load Balancing do not support resources.",
    ),
    *grants(
        "autoscaling: DescribeAutoScalingGroups",
        "*",
        component="data-plane-mgmt",
        conditions=(IN_REGION,),
        reason="Describe calls of Auto Scaling do not support resources.",
    ),
)
