"""AKS authenticates users through Microsoft Entra ID, not local accounts."""

from clickhouse_byoc.policies.frameworks import CREDENTIALS
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_on

RULE = Rule(
    name="azure-aks-no-local-accounts",
    severity=Severity.HIGH,
    summary="AKS authenticates users through Microsoft Entra ID, not local accounts.",
    remedy="Set disable_local_accounts=True.",
    resource_types=("azure-native:containerservice:ManagedCluster",),
    frameworks=(*CREDENTIALS,),
    check=require_on(
        "disableLocalAccounts",
        "The local administrator account uses a certificate that cannot be revoked.",
        default=False,
    ),
)
