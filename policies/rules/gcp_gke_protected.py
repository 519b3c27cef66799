"""GKE clusters are protected from deletion."""

from clickhouse_byoc.policies.frameworks import RECOVERY
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_on

RULE = Rule(
    name="gcp-gke-protected",
    severity=Severity.HIGH,
    summary="GKE clusters are protected from deletion.",
    remedy="Remove deletion_protection, or set it to True.",
    resource_types=("gcp:container/cluster:Cluster",),
    frameworks=(*RECOVERY,),
    check=require_on(
        "deletionProtection", "`pulumi destroy` can delete the cluster.", default=True
    ),
)
