"""Permissions for bucket settings, but not for objects. The owner can allow the operator to
empty disposable buckets."""

from collections.abc import Iterator

from clickhouse_byoc.permissions.aws.conditions import IN_ACCOUNT
from clickhouse_byoc.permissions.aws.deployment.storage import WAREHOUSE_PREFIX
from clickhouse_byoc.permissions.aws.rows import Feature, Grant, grants
from clickhouse_byoc.permissions.phases import SET_UP, SET_UP_AND_TAKE_DOWN, TAKE_DOWN, Phase


def bucket(name: str) -> str:
    return f"arn:{{partition}}:s3:::{{{name}}}"


BUCKETS = tuple(
    bucket(name) for name in ("data_bucket", "backup_bucket", "monitoring_bucket", "log_bucket")
)
BACKUP, REPLICA = bucket("backup_bucket"), bucket("replica_bucket")

READ = (
    "s3: ListBucket GetBucketAcl GetBucketCORS GetBucketWebsite"
    " GetBucketVersioning GetAccelerateConfiguration GetBucketRequestPayment GetBucketLogging"
    " GetLifecycleConfiguration GetReplicationConfiguration GetEncryptionConfiguration"
    " GetBucketObjectLockConfiguration GetBucketTagging GetBucketPolicy"
    " GetBucketPublicAccessBlock GetBucketOwnershipControls ListTagsForResource"
)
MAKE = "s3: CreateBucket PutBucketTagging PutBucketPolicy TagResource UntagResource"
# Each setting is a separate resource; deleting it restores the AWS default.
SET = (
    "s3: PutBucketVersioning PutEncryptionConfiguration PutLifecycleConfiguration"
    " PutBucketPublicAccessBlock PutBucketOwnershipControls"
)
DELETE = "s3: DeleteBucket DeleteBucketPolicy ListBucketVersions ListBucketMultipartUploads"
EMPTY = "s3: DeleteObjectVersion AbortMultipartUpload"


def bucket_grants(
    actions: str, *buckets: str, phases: frozenset[Phase], feature: Feature = Feature.CORE
) -> Iterator[Grant]:
    yield from grants(
        actions,
        *buckets,
        component="storage",
        conditions=(IN_ACCOUNT,),
        phases=phases,
        feature=feature,
    )


def settings(*buckets: str, feature: Feature = Feature.CORE) -> Iterator[Grant]:
    yield from bucket_grants(READ, *buckets, phases=SET_UP_AND_TAKE_DOWN, feature=feature)
    yield from bucket_grants(MAKE, *buckets, phases=SET_UP, feature=feature)
    yield from bucket_grants(SET, *buckets, phases=SET_UP_AND_TAKE_DOWN, feature=feature)
    yield from bucket_grants(DELETE, *buckets, phases=TAKE_DOWN, feature=feature)


LOCK = "s3: PutBucketObjectLockConfiguration"

STORAGE = (
    *settings(*BUCKETS),
    *bucket_grants(LOCK, BACKUP, phases=SET_UP_AND_TAKE_DOWN),
    *bucket_grants("s3: PutBucketLogging", *BUCKETS[:-1], phases=SET_UP_AND_TAKE_DOWN),
    *settings(REPLICA, feature=Feature.BACKUP_REPLICA),
    *bucket_grants(LOCK, REPLICA, phases=SET_UP_AND_TAKE_DOWN, feature=Feature.BACKUP_REPLICA),
    *bucket_grants(
        "s3: PutReplicationConfiguration",
        BACKUP,
        phases=SET_UP_AND_TAKE_DOWN,
        feature=Feature.BACKUP_REPLICA,
    ),
    # This covers only data and backups of warehouses, by prefix. Other objects remain, and so does
    # the bucket. The policy of a guarded bucket denies all of this.
    *bucket_grants(
        EMPTY,
        f"{BUCKETS[0]}/{WAREHOUSE_PREFIX}",
        f"{BACKUP}/{WAREHOUSE_PREFIX}",
        f"{REPLICA}/{WAREHOUSE_PREFIX}",
        f"{BUCKETS[2]}/*",
        f"{BUCKETS[3]}/*",
        phases=TAKE_DOWN,
        feature=Feature.DATA_REMOVAL,
    ),
)
