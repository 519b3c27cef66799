"""Rules for role assignments and key vaults on Azure."""

from collections.abc import Iterator

from clickhouse_byoc.policies.azure_types import ASSIGNMENTS, FROM_NATIVE, VAULTS
from clickhouse_byoc.policies.frameworks import KEYS, LEAST_PRIVILEGE, RECOVERY
from clickhouse_byoc.policies.rule import Props, Rule, Severity
from clickhouse_byoc.policies.shapes import at, is_on, require_on

BROAD = {
    "8e3af657-a8ff-443c-a75c-2fe8c4bcb635": "Owner",
    "18d7d88d-d35e-4fb5-a5c3-7773c20a72d9": "User Access Administrator",
}


def check_no_owner(props: Props) -> Iterator[str]:
    """An assignment has either the role's name or its ID."""
    named = (props.get("roleDefinitionName") or props["roleDefinitionId"]).lower()
    for id_, role in BROAD.items():
        if named.rpartition("/")[2] in (id_, role.lower()):
            yield f"The principal is assigned the role {role}."


NO_OWNER = Rule(
    name="azure-no-owner",
    severity=Severity.HIGH,
    summary="Nobody is assigned the role Owner or User Access Administrator.",
    remedy="Set role_definition_id to a role with only the required permissions.",
    resource_types=ASSIGNMENTS,
    frameworks=LEAST_PRIVILEGE,
    check=check_no_owner,
)


VAULT_PURGE_PROTECTION = Rule(
    name="azure-vault-purge-protection",
    severity=Severity.CRITICAL,
    summary="Deleted keys of a vault can be recovered.",
    remedy="Set purge_protection_enabled=True (azure-native: enable_purge_protection).",
    resource_types=VAULTS,
    translations=FROM_NATIVE,
    frameworks=(*KEYS, *RECOVERY, "CIS Azure 3.0.0 3.3.5"),
    check=require_on(
        "purgeProtectionEnabled",
        ("A deleted key can be purged immediately, and everything it encrypts becomes unreadable."),
        default=False,
    ),
)


def check_vault_roles(props: Props) -> Iterator[str]:
    """The second name is deprecated, but the provider still accepts it."""
    names = ("rbacAuthorizationEnabled", "enableRbacAuthorization")
    if not any(is_on(at(props, name)) for name in names):
        yield "The vault's access policies grant permissions independently of roles."


VAULT_ROLES = Rule(
    name="azure-vault-roles",
    severity=Severity.MEDIUM,
    summary="Key vaults use role-based access control.",
    remedy="Set rbac_authorization_enabled=True (azure-native: enable_rbac_authorization).",
    resource_types=VAULTS,
    translations=FROM_NATIVE,
    frameworks=(*LEAST_PRIVILEGE, "CIS Azure 3.0.0 3.3.6"),
    check=check_vault_roles,
)
