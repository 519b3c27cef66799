"""The storage layer: buckets for data, backups and metrics, their access logs, and copies."""

from collections.abc import Mapping
from dataclasses import dataclass, replace

import pulumi

from clickhouse_byoc.components.aws.backup_replica import BackupReplica, BackupReplicaArgs
from clickhouse_byoc.components.aws.bucket import (
    AccessLogs,
    Bucket,
    BucketArgs,
    Lifecycle,
    OnlyFromVpc,
    Removal,
)
from clickhouse_byoc.components.aws.tags import Tags
from clickhouse_byoc.components.errors import ConfigError
from clickhouse_byoc.permissions.aws.names import Scope
from clickhouse_byoc.permissions.names import BucketPurpose

DEFAULT_COPY_DAYS = 60


@dataclass(frozen=True, kw_only=True)
class Replica:
    """The destination to which backups are copied."""

    region: str
    """The region of the copies."""
    key_arn: pulumi.Input[str]
    """Your KMS key in that region."""
    role_arn: pulumi.Input[str]
    """The role with which S3 copies: `backup-replication` in `role_arns` of `Access`."""
    expiry_days: int | None = None
    """None means as long as backups, or `DEFAULT_COPY_DAYS`."""


@dataclass(frozen=True, kw_only=True)
class StorageArgs:
    scope: Scope
    """The name and the place from which the names of the resources follow."""
    tags: Tags
    """Tags of the resources."""
    key_arn: pulumi.Input[str]
    """The KMS key that encrypts the objects, such as that of `Encryption` for buckets."""
    removal: Removal
    """Whether a destroy may delete the buckets with their objects."""
    versioned: bool
    """Whether deleted and overwritten objects are kept as old versions."""
    leftovers: Lifecycle
    """When all buckets delete unfinished uploads and old versions."""
    backup_days: int | None
    """Days after which S3 deletes backups. None leaves that to the controller."""
    metrics_days: int | None
    """Days after which metrics expire. None creates no bucket for them."""
    backup_infrequent_days: int | None = None
    """Days after which backups move to S3 Standard-IA."""
    backup_archive_days: int | None = None
    """Days after which backups move to S3 Glacier Instant Retrieval."""
    backup_lock_days: int | None = None
    """Days for which nobody can delete a backup, with S3 Object Lock in compliance mode."""
    access_log_days: int | None = None
    """None disables access logs."""
    vpc: OnlyFromVpc | None = None
    """Restricts access to the objects to one VPC."""
    replica: Replica | None = None
    """Copies backups to another region."""

    def __post_init__(self) -> None:
        if self.leftovers.expiry_days is not None:
            right = "use backup_days or metrics_days"
            raise ConfigError("leftovers.expiry_days", f"would delete the data of tables; {right}")

    @property
    def purposes(self) -> tuple[BucketPurpose, ...]:
        metrics = () if self.metrics_days is None else (BucketPurpose.MONITORING,)
        return (BucketPurpose.DATA, BucketPurpose.BACKUP, *metrics)


class Storage(pulumi.ComponentResource):
    """Buckets for data and backups, and optional ones for metrics, access logs and copies."""

    bucket_names: Mapping[BucketPurpose, pulumi.Output[str]]

    def __init__(
        self, name: str, args: StorageArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:aws:Storage", name, None, opts)
        self._name, self._args = name, args
        self._child = pulumi.ResourceOptions(parent=self)
        names: dict[BucketPurpose, pulumi.Output[str]] = {}
        logs = self._create_log_bucket() if args.access_log_days is not None else None
        buckets = {purpose: self._create(purpose, logs) for purpose in args.purposes}
        names |= {purpose: bucket.bucket_name for purpose, bucket in buckets.items()}
        if logs is not None:
            names[BucketPurpose.LOGS] = logs.bucket_name
        if args.replica is not None:
            copies = self._create_replica(args.replica, buckets[BucketPurpose.BACKUP])
            names[BucketPurpose.REPLICA] = copies.bucket_name
        self.bucket_names = names
        self.register_outputs({p.value: bucket for p, bucket in names.items()})

    def _create(self, purpose: BucketPurpose, logs: Bucket | None) -> Bucket:
        args = self._described(purpose)
        if logs is not None:
            args = replace(args, logs=AccessLogs(bucket=logs.closed_name))
        return Bucket(f"{self._name}-{purpose.value}", args, self._child)

    def _create_log_bucket(self) -> Bucket:
        args = replace(
            self._described(BucketPurpose.LOGS),
            key_arn=None,
            vpc=None,
            log_sources=self._args.purposes,
        )
        return Bucket(f"{self._name}-logs", args, self._child)

    def _create_replica(self, replica: Replica, source: Bucket) -> BackupReplica:
        described = replace(
            self._described(BucketPurpose.REPLICA),
            region=replica.region,
            key_arn=replica.key_arn,
            vpc=None,
        )
        return BackupReplica(
            f"{self._name}-replica",
            BackupReplicaArgs(source=source, replica=described, role_arn=replica.role_arn),
            self._child,
        )

    def _described(self, purpose: BucketPurpose) -> BucketArgs:
        args = self._args
        backup = purpose in (BucketPurpose.BACKUP, BucketPurpose.REPLICA)
        return BucketArgs(
            scope=args.scope,
            tags=args.tags,
            purpose=purpose,
            key_arn=args.key_arn,
            lifecycle=lifecycle(args, purpose),
            versioned=args.versioned,
            removal=args.removal,
            lock_days=args.backup_lock_days if backup else None,
            vpc=args.vpc,
        )


def lifecycle(args: StorageArgs, purpose: BucketPurpose) -> Lifecycle:
    match purpose:
        case BucketPurpose.DATA:
            return args.leftovers
        case BucketPurpose.BACKUP:
            return replace(
                args.leftovers,
                expiry_days=args.backup_days,
                infrequent_days=args.backup_infrequent_days,
                archive_days=args.backup_archive_days,
            )
        case BucketPurpose.REPLICA:  # copies already start in a cheaper storage class
            own = args.replica.expiry_days if args.replica else None
            return replace(args.leftovers, expiry_days=days_of_copies(own, args.backup_days))
        case BucketPurpose.MONITORING:
            return replace(args.leftovers, expiry_days=args.metrics_days)
        case BucketPurpose.LOGS:
            return replace(args.leftovers, expiry_days=args.access_log_days)


def days_of_copies(own_days: int | None, backup_days: int | None) -> int:
    """Nothing but their age deletes the copies in another region, so they always expire."""
    return own_days or backup_days or DEFAULT_COPY_DAYS
