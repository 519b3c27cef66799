"""GKE pods have their own identities."""

from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_value

RULE = Rule(
    name="gcp-gke-workload-identity",
    severity=Severity.HIGH,
    summary="GKE pods have their own identities.",
    remedy='Set workload_identity_config={"workload_pool": "<project>.svc.id.goog"}.',
    resource_types=("gcp:container/cluster:Cluster",),
    frameworks=(
        *LEAST_PRIVILEGE,
        "CIS GKE 1.4.0 5.2.2",
    ),
    check=require_value(
        "workloadIdentityConfig.workloadPool", "Pods use the identity of their node."
    ),
)
