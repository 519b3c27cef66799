"""GKE replaces failed nodes."""

from clickhouse_byoc.policies.frameworks import AVAILABILITY
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_on

RULE = Rule(
    name="gcp-gke-auto-repair",
    severity=Severity.MEDIUM,
    summary="GKE replaces failed nodes.",
    remedy='Set management={"auto_upgrade": True, "auto_repair": True}.',
    resource_types=("gcp:container/nodePool:NodePool",),
    frameworks=(
        *AVAILABILITY,
        "CIS GKE 1.4.0 5.5.2",
    ),
    check=require_on("management.autoRepair", "Failed nodes are not replaced.", default=True),
)
