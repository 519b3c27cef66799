"""EBS volumes are encrypted."""

from clickhouse_byoc.policies.frameworks import AT_REST
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_on

RULE = Rule(
    name="aws-ebs-volume-encrypted",
    severity=Severity.HIGH,
    summary="EBS volumes are encrypted.",
    remedy="Set encrypted=True and kms_key_id.",
    resource_types=("aws:ebs/volume:Volume",),
    frameworks=(
        *AT_REST,
        "CIS AWS 3.0.0 2.2.1",
    ),
    check=require_on("encrypted", "The volume is not encrypted.", default=False),
)
