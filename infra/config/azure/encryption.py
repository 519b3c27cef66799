"""Key Vault keys, created by the deployment or owned by the customer."""

from __future__ import annotations

from collections.abc import Iterator
from enum import StrEnum
from typing import TYPE_CHECKING

from pydantic import Field

from clickhouse_byoc.infra.config.azure.cluster import DiskType, PublicCidr
from clickhouse_byoc.infra.config.azure.identifiers import KeyId, ResourceId
from clickhouse_byoc.infra.config.data_keys import check_encrypted_warehouses
from clickhouse_byoc.infra.config.section import Finding, Section

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig

PURPOSES = ("buckets", "volumes", "tde")


class Keys(StrEnum):
    KEY_VAULT = "keyVault"
    PLATFORM = "platform"


class EncryptionConfig(Section):
    keys: Keys = Field(
        Keys.KEY_VAULT,
        description="What encrypts storage accounts and disks for which you set no key: keyVault"
        " (keys that the deployment creates) or platform (Microsoft's keys). Cannot change after"
        " creation",
    )
    buckets_key: KeyId | None = Field(
        None, description="Resource ID of your Key Vault key for storage accounts"
    )
    volumes_key: KeyId | None = Field(
        None, description="Resource ID of your Key Vault key for disks of nodes and pods"
    )
    tde: bool = Field(
        False,
        description="Allow servers to encrypt tables with data keys. A separate Key Vault key"
        " protects the data keys, through an identity that has no other permissions",
    )
    tde_key: KeyId | None = Field(
        None, description="Resource ID of your RSA key for these data keys; created if not set"
    )
    rotation_days: int = Field(
        365, ge=7, le=3650, description="Days between rotations of the created keys"
    )
    deletion_window_days: int = Field(
        30,
        ge=7,
        le=90,
        description="Days during which a deleted key or vault can be restored, and keeps its name."
        " Cannot change after creation",
    )
    allowed_cidrs: tuple[PublicCidr, ...] = Field(
        (),
        description="Public networks that may reach the vault, besides the nodes and Azure's"
        " services. Include all that run `byoc up`. If empty, only roles limit access",
    )

    @property
    def own_keys(self) -> dict[str, str]:
        """Resource IDs of the customer's keys, by purpose."""
        given = {purpose: getattr(self, f"{purpose}_key") for purpose in PURPOSES}
        return {purpose: key for purpose, key in given.items() if key is not None}

    @property
    def created_keys(self) -> tuple[str, ...]:
        """Returns the purposes of the keys to create. Without any, the deployment has no vault."""
        in_vault = self.keys is Keys.KEY_VAULT
        wanted = {"buckets": in_vault, "volumes": in_vault, "tde": self.tde}
        return tuple(each for each in PURPOSES if wanted[each] and each not in self.own_keys)


def check_encryption(config: AzureStackConfig) -> Iterator[Finding]:
    encryption, path = config.encryption, ("encryption", "tdeKey")
    for_accounts = encryption.buckets_key
    if for_accounts and ResourceId.parse(for_accounts).subscription != config.subscription:
        yield Finding(
            ("encryption", "bucketsKey"),
            "is in another subscription, where the provider does not look for its vault",
            f"Use a key in {config.subscription}",
            also=(("subscription",),),
        )
    granted_in_advance = encryption.volumes_key is not None and config.access.is_operated
    if granted_in_advance and config.cluster.disk_type is DiskType.PREMIUM_V2:
        yield Finding(
            ("encryption", "volumesKey"),
            "needs the onboarding's identity, which Premium SSD v2 takes only as a preview",
            "Set cluster.diskType: Premium_LRS, or let the deployment create the key",
            also=(("access",), ("cluster", "diskType")),
        )
    if encryption.tde_key is not None and not encryption.tde:
        yield Finding(
            path,
            "has no effect while tde is off",
            "Set tde: true, or remove this key",
            also=(("encryption", "tde"),),
        )
    elif encryption.tde_key is not None and config.access.is_operated:
        yield Finding(
            path,
            "needs roles on your key, which the operator cannot assign",
            "Remove it, so that the deployment creates the key",
            also=(("access",),),
        )
    yield from check_encrypted_warehouses(
        config.warehouses, has_key=encryption.tde, key="Key Vault key"
    )
