"""EFS file systems are encrypted."""

from clickhouse_byoc.policies.frameworks import AT_REST
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_on

RULE = Rule(
    name="aws-efs-encrypted",
    severity=Severity.HIGH,
    summary="EFS file systems are encrypted.",
    remedy="Set encrypted=True.",
    resource_types=("aws:efs/fileSystem:FileSystem",),
    frameworks=(
        *AT_REST,
        "CIS AWS 3.0.0 2.4.1",
    ),
    check=require_on("encrypted", "The file system is not encrypted.", default=False),
)
