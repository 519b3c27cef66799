"""Google Cloud Storage buckets use uniform bucket-level access."""

from clickhouse_byoc.policies.frameworks import PUBLIC_ACCESS
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_on

RULE = Rule(
    name="gcp-bucket-uniform-access",
    severity=Severity.HIGH,
    summary="Google Cloud Storage buckets use uniform bucket-level access.",
    remedy="Set uniform_bucket_level_access=True.",
    resource_types=("gcp:storage/bucket:Bucket",),
    frameworks=(*PUBLIC_ACCESS,),
    check=require_on(
        "uniformBucketLevelAccess",
        "Each object can have its own access control list.",
        default=False,
    ),
)
