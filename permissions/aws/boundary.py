"""The permissions boundary of all deployment roles: the most that any of them can do, whatever
else is granted.

It allows whole services where AWS's managed policies for nodes and control plane use most of
them. Of IAM it only allows two service-linked roles. The access role can only create roles with
this boundary, and cannot change it.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from clickhouse_byoc.permissions.aws.conditions import IN_REGION, equals
from clickhouse_byoc.permissions.aws.documents import condition_block
from clickhouse_byoc.permissions.aws.names import Scope
from clickhouse_byoc.permissions.aws.rows import Condition


@dataclass(frozen=True, kw_only=True)
class Ceiling:
    actions: tuple[str, ...]
    resources: tuple[str, ...]
    reason: str
    conditions: tuple[Condition, ...] = ()


BUCKETS = ("data_bucket", "backup_bucket", "monitoring_bucket")

CEILINGS = (
    Ceiling(
        actions=("ec2:*", "elasticloadbalancing:*", "autoscaling:*"),
        resources=("*",),
        conditions=(IN_REGION,),
        reason="The control plane, network plugin, volume driver and load balancers use"
        " these services. AWS's managed policies limit the actions, but not the"
        " resources.",
    ),
    Ceiling(
        actions=(
            "ecr:GetAuthorizationToken",
            "ecr:BatchCheckLayerAvailability",
            "ecr:BatchGetImage",
            "ecr:GetDownloadUrlForLayer",
            "ecr:Describe*",
            "ecr:Get*",
            "ecr:List*",
        ),
        resources=("*",),
        reason="Nodes pull images from registries of AWS and of the operator.",
    ),
    Ceiling(
        actions=("eks:Describe*", "eks-auth:AssumeRoleForPodIdentity"),
        resources=("*",),
        conditions=(IN_REGION,),
        reason="Nodes look up their cluster, and pods get their identities.",
    ),
    Ceiling(
        actions=(
            "s3:GetObject*",
            "s3:PutObject*",
            "s3:DeleteObject*",
            "s3:AbortMultipartUpload",
            "s3:List*",
            "s3:GetBucket*",
            "s3:GetEncryptionConfiguration",
            "s3:GetLifecycleConfiguration",
            "s3:GetMetricsConfiguration",
        ),
        resources=(
            *(f"arn:{{partition}}:s3:::{{{bucket}}}" for bucket in BUCKETS),
            *(f"arn:{{partition}}:s3:::{{{bucket}}}/*" for bucket in BUCKETS),
        ),
        reason="Only the three buckets of this deployment.",
    ),
    Ceiling(
        actions=(
            "kms:Encrypt",
            "kms:Decrypt",
            "kms:ReEncrypt*",
            "kms:GenerateDataKey*",
            "kms:DescribeKey",
            "kms:CreateGrant",
            "kms:ListGrants",
        ),
        resources=("arn:{partition}:kms:{region}:{account}:key/*",),
        reason="KMS keys of the deployment or the customer, in this account and region.",
    ),
    Ceiling(
        actions=("logs:CreateLog*", "logs:PutLogEvents", "logs:DescribeLogStreams"),
        resources=("arn:{partition}:logs:{region}:{account}:log-group:/byoc/{prefix}/*",),
        reason="Log groups of this deployment.",
    ),
    Ceiling(
        actions=("logs:DescribeLogGroups",),
        resources=("*",),
        conditions=(IN_REGION,),
        reason="This call searches by prefix and does not support resources.",
    ),
    Ceiling(
        actions=(
            "route53:ChangeResourceRecordSets",
            "route53:List*",
            "route53:GetChange",
        ),
        resources=("*",),
        reason="DNS records and certificate of the endpoints; the role's own policy limits"
        " the zone.",
    ),
    Ceiling(
        actions=("sts:AssumeRole", "sts:TagSession"),
        resources=("arn:{partition}:iam::*:role/ClickHouseAccessRole-*",),
        reason="Roles that the customer created so that ClickHouse can read other buckets.",
    ),
    Ceiling(
        actions=("sts:AssumeRole", "sts:TagSession"),
        resources=("arn:{partition}:iam::{account}:role/{prefix}-tde-delegate",),
        reason="The role that decrypts the data keys of servers.",
    ),
    Ceiling(
        actions=("iam:CreateServiceLinkedRole",),
        resources=("arn:{partition}:iam::{account}:role/aws-service-role/*",),
        conditions=(
            equals(
                "iam:AWSServiceName",
                "elasticloadbalancing.amazonaws.com",
                "autoscaling.amazonaws.com",
            ),
        ),
        reason="Load balancers and node groups need these roles once per account.",
    ),
)

REPLICA_CEILINGS = (
    Ceiling(
        actions=("s3:GetReplicationConfiguration",),
        resources=("arn:{partition}:s3:::{backup_bucket}",),
        reason="S3 replicates the backup bucket.",
    ),
    Ceiling(
        actions=("s3:ReplicateObject", "s3:ReplicateTags"),
        resources=("arn:{partition}:s3:::{replica_bucket}/*",),
        reason="Only the bucket for copies of backups.",
    ),
    Ceiling(
        actions=("kms:Encrypt", "kms:GenerateDataKey"),
        resources=("arn:{partition}:kms:{replica_region}:{account}:key/*",),
        reason="The customer's key for the copies, in their region.",
    ),
)

OPERATOR_CEILING = Ceiling(
    actions=("sts:AssumeRole", "sts:TagSession"),
    resources=(
        "arn:{partition}:iam::{operator_account}:role/*-state-exporter",
        "arn:{partition}:iam::{operator_account}:role/*-clickhouse-scraper",
    ),
    reason="The operator's roles that receive state and usage data.",
)


def boundary_document(scope: Scope) -> dict[str, Any]:
    ceilings = (
        *CEILINGS,
        *((OPERATOR_CEILING,) if scope.operator_account else ()),
        *(REPLICA_CEILINGS if scope.replica_region else ()),
    )
    return ceiling_document(ceilings, scope)


def ceiling_document(ceilings: Iterable[Ceiling], scope: Scope) -> dict[str, Any]:
    return {"Version": "2012-10-17", "Statement": [_statement(c, scope) for c in ceilings]}


def _statement(ceiling: Ceiling, scope: Scope) -> dict[str, Any]:
    statement: dict[str, Any] = {
        "Effect": "Allow",
        "Action": list(ceiling.actions),
        "Resource": [scope.fill(resource) for resource in ceiling.resources],
    }
    if ceiling.conditions:
        statement["Condition"] = condition_block(ceiling.conditions, scope)
    return statement
