"""RDS databases are encrypted."""

from clickhouse_byoc.policies.aws_types import DATABASE
from clickhouse_byoc.policies.frameworks import AT_REST
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_on

RULE = Rule(
    name="aws-rds-encrypted",
    severity=Severity.HIGH,
    summary="RDS databases are encrypted.",
    remedy="Set storage_encrypted=True.",
    resource_types=(DATABASE,),
    frameworks=(
        *AT_REST,
        "CIS AWS 3.0.0 2.3.1",
    ),
    check=require_on("storageEncrypted", "The database is not encrypted.", default=False),
)
