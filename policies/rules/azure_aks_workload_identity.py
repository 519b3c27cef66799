"""AKS pods have their own identities."""

from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_on

RULE = Rule(
    name="azure-aks-workload-identity",
    severity=Severity.HIGH,
    summary="AKS pods have their own identities.",
    remedy=(
        'Set security_profile={"workload_identity": {"enabled": True}} and'
        ' oidc_issuer_profile={"enabled": True}.'
    ),
    resource_types=("azure-native:containerservice:ManagedCluster",),
    frameworks=(*LEAST_PRIVILEGE,),
    check=require_on(
        "securityProfile.workloadIdentity.enabled",
        "Pods use the identity of their node.",
        default=False,
    ),
)
