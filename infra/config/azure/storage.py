"""Storage accounts on Azure, and how long blobs are kept."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from pydantic import Field

from clickhouse_byoc.infra.config.azure.cluster import PublicCidr
from clickhouse_byoc.infra.config.azure.identifiers import SubnetId
from clickhouse_byoc.infra.config.removal import Removal
from clickhouse_byoc.infra.config.section import Finding, Section
from clickhouse_byoc.infra.config.spare_identities import ListedWarehouse, spare_identities

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig

MAX_FEDERATED_CREDENTIALS = 20
"""Azure's limit for one identity."""


class StorageConfig(Section):
    removal: Removal = Field(
        Removal.GUARDED,
        description="guarded: buckets and their objects are never deleted with the stack;"
        " disposable: destroying the stack deletes the buckets and everything in them",
    )
    soft_delete_days: int = Field(
        7,
        ge=0,
        le=365,
        description="Days during which deleted blobs can be restored, or 0. They are billed for"
        " this time",
    )
    backup_cool_days: int | None = Field(
        None, ge=1, le=3650, description="Age in days at which backups move to the cool tier"
    )
    allowed_cidrs: tuple[PublicCidr, ...] = Field(
        (),
        max_length=400,
        description="Public networks that may reach the storage accounts from outside their region",
    )
    allowed_subnets: tuple[SubnetId, ...] = Field(
        (),
        max_length=399,
        description="Resource IDs of other subnets that may reach them, such as that of"
        " a deployment that restores the backups. Each needs a service endpoint for storage",
    )
    spare_identities: int = spare_identities(3)
    warehouse_buckets: tuple[ListedWarehouse, ...] = Field(
        (),
        description="Warehouses with their own containers for data and backups, and an identity"
        " that can access no others. The others get them from a pool. List a warehouse before"
        " you create it",
        examples=[["main"]],
    )


class RetentionConfig(Section):
    metrics_days: int = Field(
        395, ge=7, le=3650, description="Retention of metrics in the monitoring bucket, in days"
    )
    backup_days: int | None = Field(
        None,
        ge=1,
        le=3650,
        description="Days after which the bucket deletes every backup, even the last one of a"
        " stopped or deleted primary. If not set, only the warehouse's retention deletes backups",
    )


def check_storage(config: AzureStackConfig) -> Iterator[Finding]:
    storage, backup_days = config.storage, config.retention.backup_days
    if backup_days and (storage.backup_cool_days or 0) >= backup_days:
        yield Finding(
            ("storage", "backupCoolDays"),
            f"is not less than retention.backupDays, {backup_days}",
            "Use fewer days, or keep backups longer",
            also=(("retention", "backupDays"),),
        )
    names, path = storage.warehouse_buckets, ("storage", "warehouseBuckets")
    for index, name in enumerate(names):
        if name in names[:index]:
            yield Finding((*path, index), "is listed twice", "List each warehouse once")
    if config.encryption.tde and len(names) >= MAX_FEDERATED_CREDENTIALS:
        yield Finding(
            path,
            f"has {len(names)} warehouses, more than the identity for data keys can trust",
            f"Use {MAX_FEDERATED_CREDENTIALS - 1} or fewer, or turn encryption.tde off",
            also=(("encryption", "tde"),),
        )
    elif config.encryption.tde and storage.spare_identities >= MAX_FEDERATED_CREDENTIALS:
        yield Finding(
            ("storage", "spareIdentities"),
            "is more than the identity for data keys can trust",
            f"Use {MAX_FEDERATED_CREDENTIALS - 1} or fewer, or another deployment",
            also=(("encryption", "tde"),),
        )
