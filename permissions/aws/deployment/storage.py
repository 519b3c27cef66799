"""Permissions for objects in the buckets: ClickHouse, the controller, the collector, and
Prometheus with Thanos."""

from clickhouse_byoc.contract.names import SERVER_ACCOUNT
from clickhouse_byoc.contract.separation import POOL_ACCOUNT, SEPARATE_PREFIX, SHARED_PREFIX
from clickhouse_byoc.permissions.aws.conditions import equals, like
from clickhouse_byoc.permissions.aws.rows import Condition, Grant, grants

WAREHOUSE_PREFIX = "ch-s3-*"
"""Each warehouse stores its objects under its own prefix, which starts like this."""
COLLECTED = ("replicas", "shared", "collector")
"""The folders below a warehouse's prefix that the collector lists."""

DATA, BACKUP, MONITORING, REPLICA = (
    f"arn:{{partition}}:s3:::{{{bucket}}}"
    for bucket in ("data_bucket", "backup_bucket", "monitoring_bucket", "replica_bucket")
)
OBJECTS = "s3: GetObject PutObject DeleteObject AbortMultipartUpload ListMultipartUploadParts"


def bucket_key(component: str) -> tuple[Grant, ...]:
    """Buckets are encrypted with a KMS key that S3 uses on behalf of the caller."""
    return tuple(
        grants(
            "kms: Decrypt GenerateDataKey",
            "arn:{partition}:kms:{region}:{account}:key/*",
            component=component,
            conditions=(equals("kms:ViaService", "s3.{region}.amazonaws.com"),),
        )
    )


def folder_rows(folders: str, *conditions: Condition) -> tuple[Grant, ...]:
    return (
        *grants(
            OBJECTS,
            f"{DATA}/{folders}",
            f"{BACKUP}/{folders}",
            component="CH-S3-Role",
            conditions=conditions,
        ),
        *grants(
            "s3: ListBucket",
            DATA,
            BACKUP,
            component="CH-S3-Role",
            conditions=(like("s3:prefix", folders), *conditions),
        ),
    )


def server_rows(folders: str, *conditions: Condition) -> tuple[Grant, ...]:
    return (
        *folder_rows(folders, *conditions),
        *grants("s3: GetBucketLocation", DATA, BACKUP, component="CH-S3-Role"),
        *bucket_key("CH-S3-Role"),
        *grants(  # session tags of a pod are passed on to every role that it assumes
            "sts: AssumeRole TagSession",
            "arn:{partition}:iam::*:role/ClickHouseAccessRole-*",
            component="CH-S3-Role",
        ),
        *grants(  # only exists if encryption.tde is enabled
            "sts: AssumeRole TagSession",
            "arn:{partition}:iam::{account}:role/{prefix}-tde-delegate",
            component="CH-S3-Role",
        ),
    )


POD_ACCOUNT = "aws:PrincipalTag/kubernetes-service-account"
"""EKS tags each session with the service account of its pod."""
IS_SHARED = equals(POD_ACCOUNT, SERVER_ACCOUNT)
CLICKHOUSE = (
    *server_rows(WAREHOUSE_PREFIX, IS_SHARED),
    *folder_rows(f"{SEPARATE_PREFIX}${{{POD_ACCOUNT}}}_*", like(POD_ACCOUNT, f"{POOL_ACCOUNT}*")),
)

SEPARATE_FOLDERS = (  # The shared account is denied these.
    *grants(
        OBJECTS,
        f"{DATA}/{SEPARATE_PREFIX}*",
        f"{BACKUP}/{SEPARATE_PREFIX}*",
        component="CH-S3-Role",
        conditions=(IS_SHARED,),
    ),
    *grants(  # A listing of all folders would show the names of their tables.
        "s3: ListBucket",
        DATA,
        BACKUP,
        component="CH-S3-Role",
        conditions=(like("s3:prefix", SHARED_PREFIX, f"{SEPARATE_PREFIX}*"), IS_SHARED),
    ),
)

CONTROLLER = (
    *grants(  # It also copies a backup to the warehouse that restores it.
        "s3: GetObject PutObject DeleteObject AbortMultipartUpload",
        f"{DATA}/{WAREHOUSE_PREFIX}",
        f"{BACKUP}/{WAREHOUSE_PREFIX}",
        component="controller",
    ),
    *grants(
        "s3: ListBucket",
        DATA,
        BACKUP,
        component="controller",
        conditions=(like("s3:prefix", WAREHOUSE_PREFIX),),
    ),
    *bucket_key("controller"),
    *grants(  # deletes expired objects in a customer's own bucket
        "sts: AssumeRole TagSession",
        "arn:{partition}:iam::*:role/ClickHouseAccessRole-*",
        component="controller",
    ),
)

COLLECTOR = (  # It cannot read data, or delete a version.
    *grants("s3: DeleteObject", f"{DATA}/{WAREHOUSE_PREFIX}/replicas/*", component="collector"),
    *grants(
        "s3: GetObject PutObject DeleteObject",
        f"{DATA}/{WAREHOUSE_PREFIX}/collector/*",
        component="collector",
    ),
    *grants(
        "s3: ListBucket",
        DATA,
        component="collector",
        conditions=(like("s3:prefix", *(f"{WAREHOUSE_PREFIX}/{name}/*" for name in COLLECTED)),),
    ),
    *grants("s3: GetBucketVersioning", DATA, component="collector"),
    *bucket_key("collector"),
)

THANOS = (
    *grants(
        "s3: GetObject PutObject DeleteObject AbortMultipartUpload",
        f"{MONITORING}/*",
        component="thanos",
    ),
    *grants("s3: ListBucket GetBucketLocation", MONITORING, component="thanos"),
    *bucket_key("thanos"),
)

REPLICATION = (
    *grants("s3: GetReplicationConfiguration ListBucket", BACKUP, component="backup-replication"),
    *grants(
        "s3: GetObjectVersionForReplication GetObjectVersionAcl GetObjectVersionTagging"
        " GetObjectRetention GetObjectLegalHold",
        f"{BACKUP}/*",
        component="backup-replication",
    ),
    # No ReplicateDelete: copies are kept until their own retention ends.
    *grants("s3: ReplicateObject ReplicateTags", f"{REPLICA}/*", component="backup-replication"),
    *grants(
        "kms: Decrypt",
        "arn:{partition}:kms:{region}:{account}:key/*",
        component="backup-replication",
        conditions=(equals("kms:ViaService", "s3.{region}.amazonaws.com"),),
    ),
    *grants(
        "kms: Encrypt GenerateDataKey",
        "arn:{partition}:kms:{replica_region}:{account}:key/*",
        component="backup-replication",
        conditions=(equals("kms:ViaService", "s3.{replica_region}.amazonaws.com"),),
    ),
)
