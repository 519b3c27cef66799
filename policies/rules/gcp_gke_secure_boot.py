"""GKE nodes boot only signed software."""

from clickhouse_byoc.policies.frameworks import HARDENING
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_on

RULE = Rule(
    name="gcp-gke-secure-boot",
    severity=Severity.MEDIUM,
    summary="GKE nodes boot only signed software.",
    remedy='Set node_config["shielded_instance_config"]={"enable_secure_boot": True}.',
    resource_types=("gcp:container/nodePool:NodePool",),
    frameworks=(
        *HARDENING,
        "CIS GKE 1.4.0 5.5.7",
    ),
    check=require_on(
        "nodeConfig.shieldedInstanceConfig.enableSecureBoot",
        "Nodes can boot unsigned software.",
        default=False,
    ),
)
