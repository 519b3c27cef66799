"""Deleted keys of a vault can be recovered."""

from clickhouse_byoc.policies.frameworks import KEYS, RECOVERY
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import require_on

RULE = Rule(
    name="azure-vault-purge-protection",
    severity=Severity.CRITICAL,
    summary="Deleted keys of a vault can be recovered.",
    remedy="Set enable_purge_protection=True.",
    resource_types=("azure-native:keyvault:Vault",),
    frameworks=(
        *KEYS,
        *RECOVERY,
    ),
    check=require_on(
        "properties.enablePurgeProtection",
        ("A deleted key can be purged immediately, and everything it encrypts becomes unreadable."),
        default=False,
    ),
)
