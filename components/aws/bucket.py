"""A private, encrypted bucket that only accepts TLS."""

from dataclasses import dataclass
from enum import StrEnum
from typing import Any

import pulumi
from pulumi_aws import s3

from clickhouse_byoc.components.aws.bucket_policy import Closed, bucket_policy
from clickhouse_byoc.components.aws.tags import Tags
from clickhouse_byoc.components.waiting import once
from clickhouse_byoc.permissions.aws.documents import to_json
from clickhouse_byoc.permissions.aws.names import Scope
from clickhouse_byoc.permissions.names import BucketPurpose


class Removal(StrEnum):
    """What happens to the bucket when the stack is destroyed."""

    GUARDED = "guarded"
    DISPOSABLE = "disposable"


@dataclass(frozen=True, kw_only=True)
class Lifecycle:
    """Days until objects expire; None to keep them."""

    incomplete_upload_days: int
    """Days after which an unfinished upload is aborted."""
    noncurrent_days: int
    """Days for which an old version of an object is kept."""
    expiry_days: int | None = None
    """Days after which current objects are deleted. `leftovers` must not set it."""
    infrequent_days: int | None = None
    """Days after which objects move to S3 Standard-IA."""
    archive_days: int | None = None
    """Days after which objects move to S3 Glacier Instant Retrieval."""


@dataclass(frozen=True, kw_only=True)
class OnlyFromVpc:
    """Restricts object access to this VPC and the named roles."""

    vpc_id: pulumi.Input[str]
    """The VPC, which needs an endpoint for S3."""
    outside_role_arns: tuple[pulumi.Input[str], ...] = ()
    """Roles that may also reach the objects from elsewhere."""


@dataclass(frozen=True, kw_only=True)
class AccessLogs:
    """Bucket for access logs, with a folder for each bucket."""

    bucket: pulumi.Input[str]


@dataclass(frozen=True, kw_only=True)
class BucketArgs:
    scope: Scope
    tags: Tags
    purpose: BucketPurpose
    key_arn: pulumi.Input[str] | None
    """None selects the S3 managed key, the only type that works for a bucket of access logs."""
    lifecycle: Lifecycle
    versioned: bool
    removal: Removal
    lock_days: int | None = None
    vpc: OnlyFromVpc | None = None
    logs: AccessLogs | None = None
    log_sources: tuple[BucketPurpose, ...] = ()
    """Buckets whose access logs it stores."""
    region: str | None = None
    """Set this if the bucket is not in the deployment's region."""

    @property
    def guarded(self) -> bool:
        return self.removal is Removal.GUARDED


LOCKABLE = "objectLockEnabled"
"""Changing this would replace the bucket. S3 cannot disable object lock; an existing bucket gets
it with its first lock configuration."""


class Bucket(pulumi.ComponentResource):
    """Bucket owner enforced, no public access, own KMS key. Guarded buckets cannot be destroyed."""

    bucket_name: pulumi.Output[str]
    arn: pulumi.Output[str]
    closed_name: pulumi.Output[str]
    """The bucket name, available after the policy is set, because log delivery checks the policy
    first."""
    kept: pulumi.Resource
    """Replication requires versioning on both buckets."""

    def __init__(
        self, name: str, args: BucketArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:aws:Bucket", name, None, opts)
        child = pulumi.ResourceOptions(parent=self)
        physical_name = args.scope.bucket_name(args.purpose)
        bucket = s3.Bucket(
            name,
            bucket=physical_name,
            region=args.region,
            force_destroy=not args.guarded,
            object_lock_enabled=args.lock_days is not None,
            tags=args.tags.named(physical_name),
            opts=pulumi.ResourceOptions(
                parent=self, protect=args.guarded, ignore_changes=[LOCKABLE]
            ),
        )
        self.closed_name = once(bucket.bucket, [close_bucket(name, bucket, args, child).policy])
        encrypt_bucket(name, bucket, args, child)
        self.kept = keep_objects(name, bucket, args, child)
        if args.logs is not None:
            log_requests(name, bucket, args.purpose, args.logs, child)
        self.bucket_name = bucket.bucket
        self.arn = bucket.arn
        self.register_outputs({"bucket_name": self.bucket_name, "arn": self.arn})


def close_bucket(
    name: str, bucket: s3.Bucket, args: BucketArgs, child: pulumi.ResourceOptions
) -> s3.BucketPolicy:
    owned = s3.BucketOwnershipControls(
        name,
        bucket=bucket.id,
        region=args.region,
        rule={"object_ownership": "BucketOwnerEnforced"},
        opts=child,
    )
    blocked = s3.BucketPublicAccessBlock(
        name,
        bucket=bucket.id,
        region=args.region,
        block_public_acls=True,
        block_public_policy=True,
        ignore_public_acls=True,
        restrict_public_buckets=True,
        opts=pulumi.ResourceOptions.merge(child, pulumi.ResourceOptions(depends_on=[owned])),
    )
    return s3.BucketPolicy(
        name,
        bucket=bucket.id,
        region=args.region,
        policy=policy(args),
        opts=pulumi.ResourceOptions.merge(child, pulumi.ResourceOptions(depends_on=[blocked])),
    )


def policy(args: BucketArgs) -> pulumi.Output[str]:
    def rendered(values: list[Any]) -> str:
        vpc_id, outside = values[0], tuple(values[1:])
        closed = Closed(vpc_id=vpc_id, outside_role_arns=outside) if vpc_id else None
        return to_json(
            bucket_policy(
                args.scope,
                args.purpose,
                guarded=args.guarded,
                closed=closed,
                log_sources=args.log_sources,
            )
        )

    vpc_id: pulumi.Input[str | None] = args.vpc.vpc_id if args.vpc else None
    roles = args.vpc.outside_role_arns if args.vpc else ()
    return pulumi.Output.all(vpc_id, *roles).apply(rendered)


def encrypt_bucket(
    name: str, bucket: s3.Bucket, args: BucketArgs, child: pulumi.ResourceOptions
) -> None:
    own_key = {"sse_algorithm": "aws:kms", "kms_master_key_id": args.key_arn}
    s3.BucketServerSideEncryptionConfiguration(
        name,
        bucket=bucket.id,
        region=args.region,
        rules=[
            {
                "apply_server_side_encryption_by_default": own_key
                if args.key_arn is not None
                else {"sse_algorithm": "AES256"},
                "bucket_key_enabled": args.key_arn is not None,
            }
        ],
        opts=child,
    )


def keep_objects(
    name: str, bucket: s3.Bucket, args: BucketArgs, child: pulumi.ResourceOptions
) -> pulumi.Resource:
    versioning: pulumi.Resource = s3.BucketVersioning(
        name,
        bucket=bucket.id,
        region=args.region,
        versioning_configuration={"status": "Enabled" if args.versioned else "Suspended"},
        opts=child,
    )
    after_versioning = pulumi.ResourceOptions.merge(
        child, pulumi.ResourceOptions(depends_on=[versioning])
    )
    s3.BucketLifecycleConfiguration(
        name,
        bucket=bucket.id,
        region=args.region,
        rules=lifecycle_rules(args.lifecycle),
        opts=after_versioning,
    )
    if args.lock_days is not None:
        s3.BucketObjectLockConfiguration(
            name,
            bucket=bucket.id,
            region=args.region,
            rule={"default_retention": {"mode": "COMPLIANCE", "days": args.lock_days}},
            opts=after_versioning,
        )
    return versioning


def log_requests(
    name: str,
    bucket: s3.Bucket,
    purpose: BucketPurpose,
    logs: AccessLogs,
    child: pulumi.ResourceOptions,
) -> None:
    s3.BucketLogging(
        name,
        bucket=bucket.id,
        target_bucket=logs.bucket,
        target_prefix=f"{purpose.value}/",
        opts=child,
    )


def lifecycle_rules(lifecycle: Lifecycle) -> list[dict[str, Any]]:
    rules: list[dict[str, Any]] = [
        {
            "id": "leftovers",
            "status": "Enabled",
            "filter": {},
            "abort_incomplete_multipart_upload": {
                "days_after_initiation": lifecycle.incomplete_upload_days
            },
            "noncurrent_version_expiration": {"noncurrent_days": lifecycle.noncurrent_days},
            "expiration": {"expired_object_delete_marker": True},
        }
    ]
    moves = [
        {"days": days, "storage_class": storage_class}
        for days, storage_class in (
            (lifecycle.infrequent_days, "STANDARD_IA"),
            (lifecycle.archive_days, "GLACIER_IR"),
        )
        if days is not None
    ]
    ageing: dict[str, Any] = {"transitions": moves} if moves else {}
    if lifecycle.expiry_days is not None:
        ageing["expiration"] = {"days": lifecycle.expiry_days}
    if ageing:
        rules.append({"id": "age", "status": "Enabled", "filter": {}, **ageing})
    return rules
