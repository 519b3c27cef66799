"""RDS databases are not publicly accessible."""

from clickhouse_byoc.policies.aws_types import DATABASE
from clickhouse_byoc.policies.frameworks import PUBLIC_ACCESS
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_off

RULE = Rule(
    name="aws-rds-private",
    severity=Severity.CRITICAL,
    summary="RDS databases are not publicly accessible.",
    remedy="Set publicly_accessible=False.",
    resource_types=(DATABASE,),
    frameworks=(
        *PUBLIC_ACCESS,
        "CIS AWS 3.0.0 2.3.3",
    ),
    check=require_off(
        "publiclyAccessible", ("The database accepts connections from the internet."), default=False
    ),
)
