"""Key vaults use role-based access control."""

from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_on

RULE = Rule(
    name="azure-vault-roles",
    severity=Severity.MEDIUM,
    summary="Key vaults use role-based access control.",
    remedy="Set enable_rbac_authorization=True.",
    resource_types=("azure-native:keyvault:Vault",),
    frameworks=(*LEAST_PRIVILEGE,),
    check=require_on(
        "properties.enableRbacAuthorization",
        "The vault's access policies grant permissions independently of roles.",
        default=False,
    ),
)
