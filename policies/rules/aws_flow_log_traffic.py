"""Flow logs record rejected connections."""

from clickhouse_byoc.policies.aws_types import FLOW_LOG
from clickhouse_byoc.policies.frameworks import LOGGING
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import one_of

RULE = Rule(
    name="aws-flow-log-traffic",
    severity=Severity.MEDIUM,
    summary="Flow logs record rejected connections.",
    remedy='Set traffic_type="ALL" or "REJECT".',
    resource_types=(FLOW_LOG,),
    frameworks=(
        *LOGGING,
        "CIS AWS 3.0.0 3.7",
    ),
    check=one_of(
        "trafficType",
        ("ALL", "REJECT"),
        "The flow log records only {value} traffic, not rejected connections.",
        default="ALL",
    ),
)
