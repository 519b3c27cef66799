"""The encryption layer: a Key Vault key for each purpose, and the disk encryption set."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from ipaddress import IPv4Network
from typing import NamedTuple

import pulumi
from pulumi_azure import compute, keyvault

from clickhouse_byoc.components.azure.group import Group, named_child
from clickhouse_byoc.components.azure.identities import (
    Identity,
    Principal,
    assign_role,
    grant_roles,
)
from clickhouse_byoc.permissions.azure.deployment import Place
from clickhouse_byoc.permissions.azure.names import ResourceId
from clickhouse_byoc.permissions.azure.roles import Role

KEY_BITS = 3072


class KeyPurpose(StrEnum):
    BUCKETS = "buckets"
    VOLUMES = "volumes"
    TDE = "tde"


class Key(NamedTuple):
    """The ID and the URL have no version, so that users of the key follow its rotation."""

    id: pulumi.Input[str]
    url: pulumi.Input[str]


class UsableKey(NamedTuple):
    url: pulumi.Input[str]
    identity: pulumi.Input[str]
    after: Sequence[pulumi.Resource]
    """The identity's role on the key. What is encrypted needs it for as long as it exists."""


class DiskKey(NamedTuple):
    encryption_set: pulumi.Input[str]
    after: Sequence[pulumi.Resource]
    """The set's role on the key."""


@dataclass(frozen=True, kw_only=True)
class EncryptionArgs:
    group: Group
    tenant: str
    created: tuple[KeyPurpose, ...]
    own_keys: Mapping[KeyPurpose, pulumi.Input[str]] = field(default_factory=dict)
    """Resource IDs of the customer's keys."""
    user: Identity | None
    """The identity through which storage accounts use their key."""
    grants_own_keys: bool = True
    officers: Mapping[str, Principal] = field(default_factory=dict)
    """These principals may manage the keys. Even the subscription's Owner needs a role for that."""
    nodes_subnet: pulumi.Input[str]
    allowed_cidrs: tuple[IPv4Network, ...] = ()
    rotation_days: int = 365
    deletion_window_days: int = 30
    protect_keys: bool = True


class Encryption(pulumi.ComponentResource):
    keys: Mapping[KeyPurpose, Key]
    buckets_key: UsableKey | None
    disk_key: DiskKey | None

    def __init__(
        self, name: str, args: EncryptionArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:azure:Encryption", name, None, opts)
        self._name, self._args = name, args
        own = {purpose: own_key(id_) for purpose, id_ in args.own_keys.items()}
        self.keys = own | (self._create_keys() if args.created else {})
        buckets, volumes = self.keys.get(KeyPurpose.BUCKETS), self.keys.get(KeyPurpose.VOLUMES)
        self.buckets_key = buckets and self._for_accounts(buckets)
        self.disk_key = volumes and self._for_disks(volumes)
        self.register_outputs({"keys": {p.value: key.url for p, key in self.keys.items()}})

    def _create_keys(self) -> dict[KeyPurpose, Key]:
        name, args, vault = self._name, self._args, self._create_vault()
        role, scope = Role.KEY_VAULT_CRYPTO_OFFICER, args.group.scope
        officers = [
            assign_role(f"{name}-officer-{key}", scope, principal, role, on=vault.id, parent=self)
            for key, principal in args.officers.items()
        ]
        keys = {
            purpose: keyvault.Key(
                f"{name}-{purpose}",
                name=purpose.value,
                key_vault_id=vault.id,
                key_type="RSA",
                key_size=KEY_BITS,
                key_opts=["unwrapKey", "wrapKey"],
                rotation_policy={"automatic": {"time_after_creation": f"P{args.rotation_days}D"}},
                tags=args.group.own_tags,
                opts=pulumi.ResourceOptions(
                    parent=self, depends_on=officers, protect=args.protect_keys or None
                ),
            )
            for purpose in args.created
        }
        return {p: Key(key.resource_versionless_id, key.versionless_id) for p, key in keys.items()}

    def _create_vault(self) -> keyvault.KeyVault:
        args = self._args
        return keyvault.KeyVault(
            f"{self._name}-vault",
            name=args.group.scope.vault_name,
            tenant_id=args.tenant,
            sku_name="standard",
            rbac_authorization_enabled=True,
            purge_protection_enabled=True,
            soft_delete_retention_days=args.deletion_window_days,
            network_acls={
                "bypass": "AzureServices",
                "default_action": "Deny" if args.allowed_cidrs else "Allow",
                "ip_rules": [str(cidr) for cidr in args.allowed_cidrs],
                "virtual_network_subnet_ids": [args.nodes_subnet] if args.allowed_cidrs else [],
            },
            **args.group.placement,
            opts=pulumi.ResourceOptions(parent=self),
        )

    def _may_grant(self, purpose: KeyPurpose) -> bool:
        return purpose not in self._args.own_keys or self._args.grants_own_keys

    def _for_accounts(self, key: Key) -> UsableKey:
        user, purpose = self._args.user, KeyPurpose.BUCKETS
        assert user is not None
        places = {Place.STORAGE_KEYS: {purpose.value: key.id}} if self._may_grant(purpose) else {}
        roles = grant_roles(self._name, self._args.group.scope, user, places, self)
        return UsableKey(key.url, user.id, roles)

    def _for_disks(self, key: Key) -> DiskKey:
        """The disk encryption set gets its own identity, because Premium SSD v2 supports others
        only as a preview feature. A key's owner, however, can only grant a role to an existing
        identity."""
        name, group, user = f"{self._name}-disks", self._args.group, self._args.user
        identity: compute.DiskEncryptionSetIdentityArgsDict = {"type": "SystemAssigned"}
        if not (may_grant := self._may_grant(KeyPurpose.VOLUMES)):
            assert user is not None
            identity = {"type": "UserAssigned", "identity_ids": [user.id]}
        created = compute.DiskEncryptionSet(
            name,
            name=group.scope.encryption_set_name,
            key_vault_key_id=key.url,
            auto_key_rotation_enabled=True,
            identity=identity,
            **group.placement,
            opts=named_child(self),
        )
        if not may_grant:
            return DiskKey(created.id, ())
        role = Role.KEY_VAULT_CRYPTO_SERVICE_ENCRYPTION_USER
        # Wait for the ID, because a preview may have the identity without its principal.
        principal = Principal(created.id.apply(lambda _: created.identity.principal_id))
        granted = assign_role(name, group.scope, principal, role, on=key.id, parent=self)
        return DiskKey(created.id, (granted,))


def own_key(resource_id: pulumi.Input[str]) -> Key:
    return Key(resource_id, pulumi.Output.from_input(resource_id).apply(key_url))


def key_url(resource_id: str) -> str:
    vault, name = ResourceId.parse(resource_id).names
    return f"https://{vault.lower()}.vault.azure.net/keys/{name}"
