"""Google Cloud resources that hold or protect data."""

from __future__ import annotations

from clickhouse_byoc.operations.plans.risks.tables import (
    Guard,
    changes_to,
    is_shorter_period,
)

HOLDERS = {
    "gcp:storage/bucket:Bucket": "every object in the bucket",
    "gcp:kms/cryptoKey:CryptoKey": "data encrypted with this key can no longer be read",
    "gcp:compute/disk:Disk": "the volume's content",
    "gcp:container/cluster:Cluster": "the cluster with every warehouse, service and volume claim",
}
GUARDS = (
    Guard(
        type="gcp:storage/bucket:Bucket",
        path="forceDestroy",
        weaker=changes_to(True),
        says="can now be deleted with its objects (forceDestroy)",
    ),
    Guard(
        type="gcp:storage/bucket:Bucket",
        path="softDeletePolicy.retentionDurationSeconds",
        weaker=is_shorter_period,
        says="deleted objects can be restored for {new} instead of {old} seconds",
    ),
    Guard(
        type="gcp:container/cluster:Cluster",
        path="deletionProtection",
        weaker=changes_to(False),
        says="can now be deleted (deletionProtection)",
    ),
)
