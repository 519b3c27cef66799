"""Permissions of the EBS driver for the volume key, in addition to AWS's managed policy."""

from clickhouse_byoc.permissions.aws.conditions import equals
from clickhouse_byoc.permissions.aws.rows import Condition, grants

VOLUME_KEYS = (
    *grants(
        "kms: Decrypt DescribeKey GenerateDataKeyWithoutPlaintext ReEncryptFrom ReEncryptTo",
        "arn:{partition}:kms:{region}:{account}:key/*",
        component="ebs-csi-driver",
        conditions=(equals("kms:ViaService", "ec2.{region}.amazonaws.com"),),
    ),
    *grants(
        "kms: CreateGrant",
        "arn:{partition}:kms:{region}:{account}:key/*",
        component="ebs-csi-driver",
        conditions=(
            equals("kms:ViaService", "ec2.{region}.amazonaws.com"),
            Condition(operator="Bool", key="kms:GrantIsForAWSResource", values=("true",)),
        ),
    ),
)

SECRET_KEYS = tuple(
    grants(
        "kms: Encrypt Decrypt DescribeKey ListGrants",
        "arn:{partition}:kms:{region}:{account}:key/*",
        component="k8s-control-plane",
        conditions=(equals("kms:ViaService", "eks.{region}.amazonaws.com"),),
    )
)
