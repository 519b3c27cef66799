"""Buckets on Google Cloud, and how long objects are kept."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config.gcp.access import AccountsMadeBy
from clickhouse_byoc.infra.config.removal import Removal
from clickhouse_byoc.infra.config.section import Finding, Section, wrong
from clickhouse_byoc.infra.config.spare_identities import ListedWarehouse, spare_identities
from clickhouse_byoc.permissions.gcp.deployment import IdentityKind

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig


MIN_SOFT_DELETE_DAYS = 7


def _soft_delete(days: int) -> int:
    if 0 < days < MIN_SOFT_DELETE_DAYS:
        raise wrong("is too small", f"Use 0 to disable it, or {MIN_SOFT_DELETE_DAYS} to 90")
    return days


class StorageConfig(Section):
    removal: Removal = Field(
        Removal.GUARDED,
        description="guarded: buckets and their objects are never deleted with the stack;"
        " disposable: destroying the stack deletes the buckets and everything in them",
    )
    soft_delete_days: Annotated[int, AfterValidator(_soft_delete)] = Field(
        7,
        ge=0,
        le=90,
        description="Days during which deleted and overwritten objects can be restored: 0, or 7 to"
        " 90. They are billed for this time",
    )
    backup_nearline_days: int | None = Field(
        None, ge=1, le=3650, description="Age in days at which backups move to Nearline storage"
    )
    backup_coldline_days: int | None = Field(
        None, ge=1, le=3650, description="Age in days at which backups move to Coldline storage"
    )
    backup_lock_days: int | None = Field(
        None,
        ge=1,
        le=3650,
        description="Days during which nobody can delete a backup, not even the project's owner."
        " Can only be increased after creation",
    )
    spare_identities: int = spare_identities(3)
    warehouse_buckets: tuple[ListedWarehouse, ...] = Field(
        (),
        description="Warehouses with their own buckets for data and backups, and a service account"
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
    incomplete_upload_days: int = Field(
        7, ge=1, le=90, description="Days after which incomplete uploads are deleted"
    )


def check_storage(config: GcpStackConfig) -> Iterator[Finding]:
    storage, backup_days = config.storage, config.retention.backup_days
    also = (("retention", "backupDays"),)
    for name, days in (
        ("backupNearlineDays", storage.backup_nearline_days),
        ("backupColdlineDays", storage.backup_coldline_days),
    ):
        if backup_days and (days or 0) >= backup_days:
            yield Finding(
                ("storage", name),
                f"is not less than retention.backupDays, {backup_days}",
                "Use fewer days, or keep backups longer",
                also,
            )
    nearline, coldline = storage.backup_nearline_days, storage.backup_coldline_days
    if nearline is not None and coldline is not None and coldline <= nearline:
        yield Finding(
            ("storage", "backupColdlineDays"),
            f"is not later than backupNearlineDays, {nearline}",
            f"Use {nearline + 1} or more",
            also=(("storage", "backupNearlineDays"),),
        )
    if backup_days and (storage.backup_lock_days or 0) > backup_days:
        yield Finding(
            ("storage", "backupLockDays"),
            f"is longer than retention.backupDays, {backup_days}",
            f"Use {backup_days} or fewer",
            also,
        )


def check_warehouse_buckets(config: GcpStackConfig) -> Iterator[Finding]:
    names, access = config.storage.warehouse_buckets, config.access
    path = ("storage", "warehouseBuckets")
    for index, name in enumerate(names):
        if name in names[:index]:
            yield Finding((*path, index), "is listed twice", "List each warehouse once")
    by_owner = access.deployment_accounts is AccountsMadeBy.ONBOARDING
    if names and by_owner and access.pod_identity is IdentityKind.SERVICE_ACCOUNT:
        yield Finding(
            path,
            "needs a service account for each warehouse, which an onboarding stack does not create",
            "Set access.podIdentity: direct, or access.deploymentAccounts: deployment",
            also=(("access", "deploymentAccounts"),),
        )
