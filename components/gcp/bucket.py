"""A private bucket, encrypted with the customer's key."""

from dataclasses import dataclass
from enum import StrEnum
from typing import Any

import pulumi
from pulumi_gcp import storage

from clickhouse_byoc.components.gcp.labels import Labels
from clickhouse_byoc.permissions.gcp.names import Scope
from clickhouse_byoc.permissions.names import BucketPurpose

DAY_S = 24 * 60 * 60
DELETE_NONCURRENT = {"action": {"type": "Delete"}, "condition": {"days_since_noncurrent_time": 1}}
"""Cloud Storage applies this rule to a version only after its lock has expired."""


class Removal(StrEnum):
    """What happens to the bucket when the stack is destroyed."""

    GUARDED = "guarded"
    DISPOSABLE = "disposable"


@dataclass(frozen=True, kw_only=True)
class Lifecycle:
    """Ages in days; None to keep objects as they are."""

    incomplete_upload_days: int
    """Days after which an unfinished upload is aborted."""
    expiry_days: int | None = None
    """Days after which objects are deleted."""
    nearline_days: int | None = None
    """Days after which objects move to Nearline storage."""
    coldline_days: int | None = None
    """Days after which objects move to Coldline storage."""


@dataclass(frozen=True, kw_only=True)
class BucketArgs:
    scope: Scope
    labels: Labels
    purpose: BucketPurpose
    warehouse: str | None = None
    """The value is None if all warehouses share the bucket."""
    key_name: pulumi.Input[str]
    lifecycle: Lifecycle
    removal: Removal
    soft_delete_days: int = 7
    lock_days: int | None = None

    @property
    def guarded(self) -> bool:
        return self.removal is Removal.GUARDED


class Bucket(pulumi.ComponentResource):
    """Access only through IAM, never public. Guarded buckets cannot be destroyed."""

    bucket_name: pulumi.Output[str]

    def __init__(
        self, name: str, args: BucketArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:gcp:Bucket", name, None, opts)
        lock, versioning, rules = None, None, lifecycle_rules(args.lifecycle)
        if args.lock_days is not None:
            lock = {"retention_period": str(args.lock_days * DAY_S), "is_locked": True}
            # Every backup deletes its lock file. Only with versioning does a retention policy
            # allow that: the object becomes a noncurrent version, which stays locked.
            versioning, rules = {"enabled": True}, [*rules, DELETE_NONCURRENT]
        bucket = storage.Bucket(
            name,
            name=args.scope.bucket_name(args.purpose, args.warehouse),
            project=args.scope.project,
            location=args.scope.region.upper(),
            storage_class="STANDARD",
            uniform_bucket_level_access=True,
            public_access_prevention="enforced",
            force_destroy=not args.guarded,
            encryption={"default_kms_key_name": args.key_name},
            soft_delete_policy={"retention_duration_seconds": args.soft_delete_days * DAY_S},
            retention_policy=lock,
            versioning=versioning,
            lifecycle_rules=rules,
            labels=args.labels.common(),
            opts=pulumi.ResourceOptions(parent=self, protect=args.guarded),
        )
        self.bucket_name = bucket.name
        self.register_outputs({"bucket_name": self.bucket_name})


def lifecycle_rules(lifecycle: Lifecycle) -> list[dict[str, Any]]:
    moves = (
        {
            "action": {"type": "SetStorageClass", "storage_class": storage_class},
            "condition": {"age": days},
        }
        for days, storage_class in (
            (lifecycle.nearline_days, "NEARLINE"),
            (lifecycle.coldline_days, "COLDLINE"),
        )
        if days is not None
    )
    rules: list[dict[str, Any]] = [
        {
            "action": {"type": "AbortIncompleteMultipartUpload"},
            "condition": {"age": lifecycle.incomplete_upload_days},
        },
        *moves,
    ]
    if lifecycle.expiry_days is not None:
        rules.append({"action": {"type": "Delete"}, "condition": {"age": lifecycle.expiry_days}})
    return rules
