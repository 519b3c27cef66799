"""GKE nodes have no public IP address."""

from clickhouse_byoc.policies.frameworks import NETWORK_LAYERS
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_on

RULE = Rule(
    name="gcp-gke-private-nodes",
    severity=Severity.HIGH,
    summary="GKE nodes have no public IP address.",
    remedy='Set private_cluster_config={"enable_private_nodes": True, ...}.',
    resource_types=("gcp:container/cluster:Cluster",),
    frameworks=(
        *NETWORK_LAYERS,
        "CIS GKE 1.4.0 5.6.5",
    ),
    check=require_on(
        "privateClusterConfig.enablePrivateNodes",
        "The nodes have public IP addresses.",
        default=False,
    ),
)
