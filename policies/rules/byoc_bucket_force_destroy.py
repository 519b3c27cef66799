"""A bucket must be empty before it can be deleted."""

from clickhouse_byoc.policies.aws_types import BUCKET, BUCKET_V2
from clickhouse_byoc.policies.frameworks import RECOVERY
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_off

RULE = Rule(
    name="byoc-bucket-force-destroy",
    severity=Severity.CRITICAL,
    summary="A bucket must be empty before it can be deleted.",
    remedy=("Set byoc:storage.removal to guarded, or force_destroy to False."),
    resource_types=(
        BUCKET,
        BUCKET_V2,
    ),
    frameworks=(*RECOVERY,),
    check=require_off(
        "forceDestroy",
        "Deleting the bucket deletes every object and every version in it.",
        default=False,
    ),
)
