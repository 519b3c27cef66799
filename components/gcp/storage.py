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
    labels: Labels
    key_name: pulumi.Input[str]
    removal: Removal
    backups: Lifecycle
    metrics_days: int
    soft_delete_days: int = 7
    backup_lock_days: int | None = None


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
