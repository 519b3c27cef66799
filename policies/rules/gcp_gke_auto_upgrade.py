"""GKE upgrades nodes automatically."""

from clickhouse_byoc.policies.frameworks import PATCHING
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_on

RULE = Rule(
    name="gcp-gke-auto-upgrade",
    severity=Severity.MEDIUM,
    summary="GKE upgrades nodes automatically.",
    remedy='Set management={"auto_upgrade": True, "auto_repair": True}.',
    resource_types=("gcp:container/nodePool:NodePool",),
    frameworks=(
        *PATCHING,
        "CIS GKE 1.4.0 5.5.3",
    ),
    check=require_on(
        "management.autoUpgrade", "Nodes are not upgraded automatically.", default=True
    ),
)
