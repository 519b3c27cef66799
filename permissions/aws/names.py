"""Names and ARNs of a deployment in an account and region, as used in permissions."""

from dataclasses import dataclass
from functools import cached_property

from clickhouse_byoc.permissions.names import BucketPurpose

MAX_IAM_NAME_LENGTH = 64
MAX_SUFFIX_LENGTH = len("kube-metric-forwarder-asc")
MIN_REGION_LENGTH = len("us-east-1")


def max_name_length(region: str) -> int:
    """The longest deployment name for which role names, <name>-<region>-<suffix>, fit into IAM's
    limit."""
    return MAX_IAM_NAME_LENGTH - MAX_SUFFIX_LENGTH - len(region) - len("--")


MAX_NAME_LENGTH = MAX_IAM_NAME_LENGTH - MAX_SUFFIX_LENGTH - MIN_REGION_LENGTH - len("--")


def partition_of(region: str) -> str:
    """AWS partition; ARNs in China and AWS GovCloud have their own."""
    if region.startswith("cn-"):
        return "aws-cn"
    return "aws-us-gov" if region.startswith("us-gov-") else "aws"


@dataclass(frozen=True, kw_only=True)
class Scope:
    """Values for the placeholders in permission patterns."""

    name: str
    """The name of the deployment, which begins the names of its resources."""
    region: str
    """The AWS region."""
    account: str
    """The 12-digit ID of the AWS account."""
    partition: str = "aws"
    """The partition in ARNs: aws, aws-cn or aws-us-gov."""
    access_role: str = "ClickHouseManagementRole"
    """The name with which the operator's roles begin."""
    operator_account: str = ""
    """The operator's account; empty if there is no operator."""
    hosted_zone: str = "*"
    """Route 53 zone of the endpoints; any zone if it is not known yet."""
    replica_region: str = ""
    """Region of the backup copies; empty if there are none."""
    separate_warehouses: tuple[str, ...] = ()
    """Warehouses that have a role and folders of their own."""
    required_boundary: str = ""
    """ARN of the account's own permissions boundary. A role has only one, so it replaces ours."""

    @property
    def prefix(self) -> str:
        return f"{self.name}-{self.region}"

    @property
    def cluster_name(self) -> str:
        return f"clickhouse-cloud-{self.name}"

    @property
    def cluster_arn(self) -> str:
        return self.arn_of_cluster(self.cluster_name)

    def arn_of_cluster(self, name: str) -> str:
        return f"arn:{self.partition}:eks:{self.region}:{self.account}:cluster/{name}"

    @property
    def operator_boundary_name(self) -> str:
        return f"{self.prefix}-operator-boundary"

    @property
    def operator_boundary_arn(self) -> str:
        return f"arn:{self.partition}:iam::{self.account}:policy/{self.operator_boundary_name}"

    @property
    def ci_boundary_name(self) -> str:
        return f"{self.prefix}-ci-boundary"

    @property
    def reading_boundary_name(self) -> str:
        return f"{self.prefix}-reading-boundary"

    @property
    def boundary_name(self) -> str:
        return f"{self.prefix}-boundary"

    @property
    def boundary_arn(self) -> str:
        own = f"arn:{self.partition}:iam::{self.account}:policy/{self.boundary_name}"
        return self.required_boundary or own

    def role_name(self, suffix: str) -> str:
        return f"{self.prefix}-{suffix}"

    def role_arn(self, suffix: str) -> str:
        return f"arn:{self.partition}:iam::{self.account}:role/{self.role_name(suffix)}"

    def bucket_name(self, purpose: BucketPurpose) -> str:
        """Globally unique, because it includes the account ID; at most 63 characters."""
        return f"{self.prefix}-{self.account}-{purpose.value}"

    def bucket_arn(self, purpose: BucketPurpose) -> str:
        return f"arn:{self.partition}:s3:::{self.bucket_name(purpose)}"

    def fill(self, pattern: str) -> str:
        """Fills a pattern such as arn:{partition}:s3:::{data_bucket} with this deployment's
        values."""
        for key, value in self.placeholders.items():
            pattern = pattern.replace(f"{{{key}}}", value)
        return pattern

    @cached_property
    def placeholders(self) -> dict[str, str]:
        return {
            "partition": self.partition,
            "region": self.region,
            "account": self.account,
            "name": self.name,
            "prefix": self.prefix,
            "cluster": self.cluster_name,
            "cluster_arn": self.cluster_arn,
            "boundary_arn": self.boundary_arn,
            "operator_boundary_arn": self.operator_boundary_arn,
            "data_bucket": self.bucket_name(BucketPurpose.DATA),
            "backup_bucket": self.bucket_name(BucketPurpose.BACKUP),
            "monitoring_bucket": self.bucket_name(BucketPurpose.MONITORING),
            "log_bucket": self.bucket_name(BucketPurpose.LOGS),
            "replica_bucket": self.bucket_name(BucketPurpose.REPLICA),
            "replica_region": self.replica_region,
            "access_role": self.access_role,
            "operator_account": self.operator_account,
            "hosted_zone": self.hosted_zone,
        }
