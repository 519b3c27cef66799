"""KMS keys, created by the deployment or owned by the customer."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from pydantic import Field

from clickhouse_byoc.infra.config.aws.identifiers import KeyArn
from clickhouse_byoc.infra.config.data_keys import check_encrypted_warehouses
from clickhouse_byoc.infra.config.section import Finding, Section

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.stack import AwsStackConfig


PURPOSES = ("secrets", "buckets", "volumes", "logs", "tde")


class EncryptionConfig(Section):
    secrets_key_arn: KeyArn | None = Field(
        None, description="Your KMS key for Kubernetes Secrets; created if not set"
    )
    buckets_key_arn: KeyArn | None = Field(
        None, description="Your KMS key for buckets; created if not set"
    )
    volumes_key_arn: KeyArn | None = Field(
        None, description="Your KMS key for volumes; created if not set"
    )
    logs_key_arn: KeyArn | None = Field(
        None, description="Your KMS key for log groups; created if not set"
    )
    tde: bool = Field(
        False,
        description="Allow servers to encrypt tables with data keys. A separate KMS key"
        " protects the data keys, through a role that has no other permissions",
    )
    tde_key_arn: KeyArn | None = Field(
        None, description="Your KMS key for these data keys; created if not set"
    )
    rotation_days: int = Field(
        365, ge=90, le=2560, description="Days between rotations of the created keys"
    )
    deletion_window_days: int = Field(
        30, ge=7, le=30, description="Days during which a deleted key can be restored"
    )

    @property
    def own_keys(self) -> dict[str, str]:
        """ARNs of the customer's keys, by purpose."""
        given = {purpose: getattr(self, f"{purpose}_key_arn") for purpose in PURPOSES}
        return {purpose: arn for purpose, arn in given.items() if arn is not None}

    @property
    def purposes(self) -> tuple[str, ...]:
        return tuple(purpose for purpose in PURPOSES if self.tde or purpose != "tde")


def check_encryption(config: AwsStackConfig) -> Iterator[Finding]:
    encryption, access = config.encryption, config.access
    for purpose, arn in encryption.own_keys.items():
        yield from _check_place(config, ("encryption", f"{purpose}KeyArn"), arn)
    if encryption.tde_key_arn is not None and not encryption.tde:
        yield Finding(
            ("encryption", "tdeKeyArn"),
            "has no effect while tde is off",
            "Set tde: true, or remove this key",
            also=(("encryption", "tde"),),
        )
    if config.is_onboarding or access.role_arn is None or access.key_write:
        return
    for purpose in encryption.purposes:
        if purpose not in encryption.own_keys:
            yield Finding(
                ("encryption", f"{purpose}KeyArn"),
                "although access.keyWrite is false, so that the operator cannot create keys",
                "Set it to the ARN of your own key",
                also=(("access", "keyWrite"),),
            )


def _check_place(config: AwsStackConfig, path: tuple[str, ...], arn: str) -> Iterator[Finding]:
    region, account = arn.split(":")[3:5]
    if region != config.region:
        yield Finding(
            path,
            f"is not a key in {config.region}",
            f"Use a key in {config.region}",
            also=(("region",),),
        )
    elif account != config.account:
        yield Finding(
            path,
            f"is not a key in account {config.account}, so the deployment's roles cannot use it",
            f"Use a key in account {config.account}",
            also=(("account",),),
        )


def check_data_keys(config: AwsStackConfig) -> Iterator[Finding]:
    return check_encrypted_warehouses(
        config.warehouses, has_key=config.encryption.tde, key="KMS key"
    )
