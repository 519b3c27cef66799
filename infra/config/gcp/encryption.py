"""Cloud KMS keys, created by the deployment or owned by the customer."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config.data_keys import check_encrypted_warehouses
from clickhouse_byoc.infra.config.gcp.identifiers import KeyName
from clickhouse_byoc.infra.config.section import Finding, Section, pattern_validator

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig

PURPOSES = ("secrets", "buckets", "volumes", "tde")

KeyRingName = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"[\w-]{1,63}", "is not a valid name", "Use up to 63 letters, digits, hyphens and _"
        )
    ),
]


class EncryptionConfig(Section):
    secrets_key: KeyName | None = Field(
        None, description="Your Cloud KMS key for the cluster's objects; created if not set"
    )
    buckets_key: KeyName | None = Field(
        None, description="Your Cloud KMS key for buckets; created if not set"
    )
    volumes_key: KeyName | None = Field(
        None, description="Your Cloud KMS key for disks of nodes and pods; created if not set"
    )
    tde: bool = Field(
        False,
        description="Allow servers to encrypt tables with data keys. A separate Cloud KMS key"
        " protects the data keys, through a service account that has no other permissions",
    )
    tde_key: KeyName | None = Field(
        None, description="Your Cloud KMS key for these data keys; created if not set"
    )
    key_ring: KeyRingName | None = Field(
        None,
        description="Name of the key ring to create; <name>-<region> by default. `byoc destroy`"
        " leaves key rings and keys, so a new deployment with an earlier one's name needs another"
        " key ring",
    )
    rotation_days: int = Field(
        365, ge=1, le=3650, description="Days between rotations of the created keys"
    )
    deletion_window_days: int = Field(
        30, ge=1, le=120, description="Days during which a deleted key version can be restored"
    )

    @property
    def purposes(self) -> tuple[str, ...]:
        return tuple(purpose for purpose in PURPOSES if self.tde or purpose != "tde")

    @property
    def own_keys(self) -> dict[str, str]:
        """Names of the customer's keys, by purpose."""
        given = {purpose: getattr(self, f"{purpose}_key") for purpose in PURPOSES}
        return {purpose: name for purpose, name in given.items() if name is not None}


def check_encryption(config: GcpStackConfig) -> Iterator[Finding]:
    encryption, access = config.encryption, config.access
    for purpose, name in encryption.own_keys.items():
        location = name.split("/")[3]
        if location != config.region:
            yield Finding(
                ("encryption", f"{purpose}Key"),
                f"is a key in {location}",
                f"Use a key in {config.region}",
                also=(("region",),),
            )
    if encryption.tde_key is not None and not encryption.tde:
        yield Finding(
            ("encryption", "tdeKey"),
            "has no effect while tde is off",
            "Set tde: true, or remove this key",
            also=(("encryption", "tde"),),
        )
    if access.service_account is None or access.key_write:
        return
    for purpose in encryption.purposes:
        if purpose not in encryption.own_keys:
            yield Finding(
                ("encryption", f"{purpose}Key"),
                "although access.keyWrite is false, so that the operator cannot create keys",
                "Set it to the name of your own key",
                also=(("access", "keyWrite"),),
            )


def check_data_keys(config: GcpStackConfig) -> Iterator[Finding]:
    return check_encrypted_warehouses(
        config.warehouses, has_key=config.encryption.tde, key="Cloud KMS key"
    )
