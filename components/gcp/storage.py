"""The storage layer: buckets for data, backups and metrics."""

from collections.abc import Mapping
from dataclasses import dataclass, replace

import pulumi

from clickhouse_byoc.components.gcp.bucket import Bucket, BucketArgs, Lifecycle, Removal
from clickhouse_byoc.components.gcp.labels import Labels
from clickhouse_byoc.permissions.gcp.names import Scope
from clickhouse_byoc.permissions.names import BucketPurpose


@dataclass(frozen=True, kw_only=True)
class StorageArgs:
    scope: Scope
    """The name and the place from which the names of the resources follow."""
    labels: Labels
    """Labels of the resources."""
    key_name: pulumi.Input[str]
    """The Cloud KMS key that encrypts the objects, such as that of `Encryption` for buckets."""
    removal: Removal
    """Whether a destroy may delete the buckets with their objects."""
    backups: Lifecycle
    """The lifecycle of backups. Its limit for unfinished uploads applies to all buckets."""
    metrics_days: int | None
    """Days after which metrics expire. None creates no bucket for them."""
    soft_delete_days: int = 7
    """Days for which a deleted object can be restored."""
    backup_lock_days: int | None = None
    """Days for which a retention policy keeps backups from being deleted."""


class Storage(pulumi.ComponentResource):
    bucket_names: Mapping[BucketPurpose, pulumi.Output[str]]

    def __init__(
        self, name: str, args: StorageArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:gcp:Storage", name, None, opts)
        child = pulumi.ResourceOptions(parent=self)
        self.bucket_names = {
            purpose: Bucket(f"{name}-{purpose.value}", bucket(args, purpose), child).bucket_name
            for purpose in lifecycles(args)
            if purpose is not BucketPurpose.MONITORING or args.metrics_days is not None
        }
        self.register_outputs({p.value: bucket for p, bucket in self.bucket_names.items()})


def bucket(args: StorageArgs, purpose: BucketPurpose, warehouse: str | None = None) -> BucketArgs:
    return BucketArgs(
        scope=args.scope,
        labels=args.labels,
        purpose=purpose,
        warehouse=warehouse,
        key_name=args.key_name,
        lifecycle=lifecycles(args)[purpose],
        removal=args.removal,
        soft_delete_days=args.soft_delete_days,
        lock_days=args.backup_lock_days if purpose is BucketPurpose.BACKUP else None,
    )


def lifecycles(args: StorageArgs) -> dict[BucketPurpose, Lifecycle]:
    """ClickHouse deletes the objects of its data itself."""
    data = Lifecycle(incomplete_upload_days=args.backups.incomplete_upload_days)
    return {
        BucketPurpose.DATA: data,
        BucketPurpose.BACKUP: args.backups,
        BucketPurpose.MONITORING: replace(data, expiry_days=args.metrics_days),
    }
