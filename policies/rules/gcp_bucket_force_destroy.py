"""A Google Cloud Storage bucket must be empty before it can be deleted."""

from clickhouse_byoc.policies.frameworks import RECOVERY
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_off

RULE = Rule(
    name="gcp-bucket-force-destroy",
    severity=Severity.CRITICAL,
    summary="A Google Cloud Storage bucket must be empty before it can be deleted.",
    remedy="Remove force_destroy, or set it to False.",
    resource_types=("gcp:storage/bucket:Bucket",),
    frameworks=(*RECOVERY,),
    check=require_off(
        "forceDestroy", "Deleting the bucket deletes every object in it.", default=False
    ),
)
