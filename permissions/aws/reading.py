"""Permissions of the read-only role for planning and drift detection.

Anyone who can open a pull request can read the same, so it cannot read objects, list their names
or decrypt anything.
"""

from dataclasses import replace

from clickhouse_byoc.permissions.aws.boundary import Ceiling, ceiling_document
from clickhouse_byoc.permissions.aws.names import Scope
from clickhouse_byoc.permissions.aws.operator import OPERATOR_ROWS
from clickhouse_byoc.permissions.aws.operator.account import PREFLIGHT
from clickhouse_byoc.permissions.aws.rows import Grant
from clickhouse_byoc.permissions.aws.trust import Document

COMPONENT = "reading"
PURPOSE = "Reads how the deployment is set, to plan and to look for drift"
SUFFIX = "-read"
READERS = "byoc:readers"
"""Its Kubernetes group; the platform layer defines what the group can read."""
READING_VERBS = ("Describe", "Get", "List")

READING_CEILING = Ceiling(
    actions=(
        "ec2:Describe*",
        "ec2:GetManagedPrefixListEntries",
        "ec2:GetTransitGatewayRouteTable*",
        "eks:Describe*",
        "eks:List*",
        "elasticloadbalancing:Describe*",
        "iam:Get*",
        "iam:List*",
        "kms:Describe*",
        "kms:GetKey*",
        "kms:List*",
        "logs:DescribeLogGroups",
        "logs:ListTagsForResource",
        "ram:GetResourceShare*",
        "ram:ListResources",
        "s3:GetBucket*",
        "s3:GetAccelerateConfiguration",
        "s3:GetEncryptionConfiguration",
        "s3:GetLifecycleConfiguration",
        "s3:GetReplicationConfiguration",
        "s3:ListTagsForResource",
        "sts:GetCallerIdentity",
    ),
    resources=("*",),
    reason="Settings only, never data; the role's own policy limits the resources.",
)


def reading_role_name(scope: Scope) -> str:
    """The prefix of the access roles, so that the operator's boundary protects this role too."""
    return f"{scope.access_role}{SUFFIX}"


def reading_role_arn(scope: Scope) -> str:
    return f"arn:{scope.partition}:iam::{scope.account}:role/{reading_role_name(scope)}"


NAMES = frozenset({"s3:ListBucket", "s3:ListBucketVersions", "s3:ListBucketMultipartUploads"})
"""Lists objects, and backups contain names of databases and tables. HeadBucket needs the same
permission, and no condition separates the two. The read-only role reads the settings of a bucket
instead, each of which is a separate resource."""


def is_read_only(row: Grant) -> bool:
    """Accepts only reads of the deployment; the preflight alone reads other resources in the
    account."""
    reads = row.action.partition(":")[2].startswith(READING_VERBS)
    return reads and row.action not in NAMES and row not in PREFLIGHT


READING_ROWS = tuple(
    replace(row, component=COMPONENT) for row in OPERATOR_ROWS if is_read_only(row)
)
"""The operator's read permissions for the deployment."""


def reading_boundary(scope: Scope) -> Document:
    return ceiling_document((READING_CEILING,), scope)
