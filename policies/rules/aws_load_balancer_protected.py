"""Load balancers are protected from deletion."""

from clickhouse_byoc.policies.aws_types import LOAD_BALANCER
from clickhouse_byoc.policies.frameworks import AVAILABILITY
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_on

RULE = Rule(
    name="aws-load-balancer-protected",
    severity=Severity.MEDIUM,
    summary="Load balancers are protected from deletion.",
    remedy="Set enable_deletion_protection=True.",
    resource_types=(LOAD_BALANCER,),
    frameworks=(*AVAILABILITY,),
    check=require_on(
        "enableDeletionProtection",
        ("A single call can delete the load balancer and its address."),
        default=False,
    ),
)
