"""AKS uses role-based access control."""

from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_on

RULE = Rule(
    name="azure-aks-roles",
    severity=Severity.HIGH,
    summary="AKS uses role-based access control.",
    remedy="Remove enable_rbac, or set it to True.",
    resource_types=("azure-native:containerservice:ManagedCluster",),
    frameworks=(*LEAST_PRIVILEGE,),
    check=require_on("enableRBAC", "Every user of the cluster has full access.", default=True),
)
