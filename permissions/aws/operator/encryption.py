"""Permissions to create and describe KMS keys, but not to decrypt with them."""

from clickhouse_byoc.permissions.aws.conditions import (
    CARRIES_TAG,
    CREATED_WITH_TAG,
    IN_REGION,
    KEEPS_TAG,
)
from clickhouse_byoc.permissions.aws.rows import Feature, grants
from clickhouse_byoc.permissions.phases import SET_UP, SET_UP_AND_TAKE_DOWN, TAKE_DOWN

KEY = "arn:{partition}:kms:{region}:{account}:key/*"
ALIAS = "arn:{partition}:kms:{region}:{account}:alias/{prefix}-*"

ENCRYPTION = (
    *grants(
        "kms: DescribeKey GetKeyPolicy GetKeyRotationStatus ListResourceTags",
        KEY,
        component="encryption",
        conditions=(CARRIES_TAG,),
        phases=SET_UP_AND_TAKE_DOWN,
    ),
    *grants(
        "kms: ListAliases",
        "*",
        component="encryption",
        conditions=(IN_REGION,),
        phases=SET_UP_AND_TAKE_DOWN,
        reason="KMS only lists the aliases of the whole account.",
    ),
    *grants(
        "kms: ListKeys",
        "*",
        component="encryption",
        conditions=(IN_REGION,),
        feature=Feature.KEY_WRITE,
        phases=SET_UP_AND_TAKE_DOWN,
        reason="A key from an interrupted creation has no alias yet, and KMS only lists"
        " the keys of the whole account.",
    ),
    *grants(  # without kms:GrantIsForAWSResource, which EKS does not send when it creates a cluster
        "kms: CreateGrant",
        KEY,
        component="encryption",
        conditions=(CARRIES_TAG,),
        phases=SET_UP,
    ),
    *grants(
        "kms: CreateKey",
        "*",
        component="encryption",
        conditions=(CREATED_WITH_TAG, IN_REGION),
        feature=Feature.KEY_WRITE,
        phases=SET_UP,
        reason="A key has no ARN before it is created.",
    ),
    *grants(
        "kms: TagResource",
        KEY,
        component="encryption",
        conditions=(CREATED_WITH_TAG,),
        feature=Feature.KEY_WRITE,
        phases=SET_UP,
    ),
    *grants(
        "kms: TagResource UntagResource",
        KEY,
        component="encryption",
        conditions=(CARRIES_TAG, KEEPS_TAG),
        feature=Feature.KEY_WRITE,
        phases=SET_UP,
    ),
    *grants(
        "kms: PutKeyPolicy EnableKeyRotation",
        KEY,
        component="encryption",
        conditions=(CARRIES_TAG,),
        feature=Feature.KEY_WRITE,
        phases=SET_UP,
    ),
    *grants(
        "kms: CreateAlias",
        KEY,
        component="encryption",
        conditions=(CARRIES_TAG,),
        feature=Feature.KEY_WRITE,
        phases=SET_UP,
    ),
    *grants(
        "kms: DeleteAlias",
        KEY,
        component="encryption",
        conditions=(CARRIES_TAG,),
        feature=Feature.KEY_WRITE,
        phases=TAKE_DOWN,
    ),
    *grants(
        "kms: CreateAlias DeleteAlias",
        ALIAS,
        component="encryption",
        feature=Feature.KEY_WRITE,
        phases=SET_UP_AND_TAKE_DOWN,
    ),
    *grants(
        "kms: ScheduleKeyDeletion",
        KEY,
        component="encryption",
        conditions=(CARRIES_TAG,),
        feature=Feature.KEY_WRITE,
        phases=TAKE_DOWN,
    ),
)
