"""Permissions for the deployment's log groups."""

from clickhouse_byoc.permissions.aws.conditions import (
    CARRIES_TAG,
    CREATED_WITH_TAG,
    IN_ACCOUNT,
    IN_REGION,
    KEEPS_TAG,
)
from clickhouse_byoc.permissions.aws.rows import grants
from clickhouse_byoc.permissions.phases import SET_UP, SET_UP_AND_TAKE_DOWN, TAKE_DOWN

OWN = "arn:{partition}:logs:{region}:{account}:log-group:/byoc/{prefix}"
GROUPS = (
    "arn:{partition}:logs:{region}:{account}:log-group:/aws/eks/{cluster}/*",
    f"{OWN}/*",
)

LOGS = (
    *grants(
        "logs: DescribeLogGroups",
        "*",
        component="logs",
        conditions=(IN_REGION,),
        phases=SET_UP_AND_TAKE_DOWN,
        reason="This call searches by prefix and does not support resources.",
    ),
    *grants(
        "logs: ListTagsForResource",
        *GROUPS,
        component="logs",
        conditions=(IN_ACCOUNT,),
        phases=SET_UP_AND_TAKE_DOWN,
    ),
    *grants(
        "logs: CreateLogGroup TagResource",
        *GROUPS,
        component="logs",
        conditions=(CREATED_WITH_TAG,),
        phases=SET_UP,
    ),
    *grants(
        "logs: TagResource UntagResource",
        *GROUPS,
        component="logs",
        conditions=(CARRIES_TAG, KEEPS_TAG),
        phases=SET_UP,
    ),
    *grants(
        "logs: PutRetentionPolicy AssociateKmsKey",
        *GROUPS,
        component="logs",
        conditions=(CARRIES_TAG,),
        phases=SET_UP,
    ),
    *grants(
        "logs: DeleteLogGroup",
        *GROUPS,
        component="logs",
        conditions=(CARRIES_TAG,),
        phases=TAKE_DOWN,
    ),
    *grants(  # deleted when flow logs are turned off
        "logs: DeleteLogGroup",
        f"{OWN}/flow-logs",
        component="logs",
        conditions=(CARRIES_TAG,),
        phases=SET_UP,
    ),
    *grants(
        "logs: CreateLogDelivery DeleteLogDelivery",
        "*",
        component="logs",
        conditions=(IN_REGION,),
        phases=SET_UP_AND_TAKE_DOWN,
        reason="Flow log deliveries have no ARN.",
    ),
)
