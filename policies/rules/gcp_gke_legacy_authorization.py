"""GKE uses role-based access control, not legacy authorization."""

from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_off

RULE = Rule(
    name="gcp-gke-legacy-authorization",
    severity=Severity.HIGH,
    summary="GKE uses role-based access control, not legacy authorization.",
    remedy="Remove enable_legacy_abac, or set it to False.",
    resource_types=("gcp:container/cluster:Cluster",),
    frameworks=(
        *LEAST_PRIVILEGE,
        "CIS GKE 1.4.0 5.8.4",
    ),
    check=require_off(
        "enableLegacyAbac",
        "Legacy authorization grants permissions independently of roles.",
        default=False,
    ),
)
