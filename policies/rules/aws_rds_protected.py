"""RDS databases are protected from deletion."""

from clickhouse_byoc.policies.aws_types import DATABASE
from clickhouse_byoc.policies.frameworks import RECOVERY
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_on

RULE = Rule(
    name="aws-rds-protected",
    severity=Severity.HIGH,
    summary="RDS databases are protected from deletion.",
    remedy="Set deletion_protection=True.",
    resource_types=(DATABASE,),
    frameworks=(*RECOVERY,),
    check=require_on("deletionProtection", "A single call can delete the database.", default=False),
)
