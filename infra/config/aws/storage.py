"""Buckets."""

from __future__ import annotations

from collections.abc import Iterator
from enum import StrEnum
from typing import TYPE_CHECKING

from pydantic import Field

from clickhouse_byoc.infra.config.aws.access import RolesMadeBy
from clickhouse_byoc.infra.config.aws.identifiers import KeyArn, Region, RoleArn
from clickhouse_byoc.infra.config.aws.regions import REGION_ZONES, nearest_regions
from clickhouse_byoc.infra.config.section import Finding, Section
from clickhouse_byoc.infra.config.spare_identities import ListedWarehouse, spare_identities
from clickhouse_byoc.permissions.aws.names import MAX_IAM_NAME_LENGTH
from clickhouse_byoc.permissions.aws.own_buckets import warehouse_suffix

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.stack import AwsStackConfig

MAX_SEPARATE_WITH_TDE = 15
"""A trust policy names their roles, and IAM limits it to 2,048 characters by default."""


class Removal(StrEnum):
    GUARDED = "guarded"
    DISPOSABLE = "disposable"


class BackupReplicaConfig(Section):
    region: Region = Field(description="Region of the copies", examples=["eu-west-1"])
    key_arn: KeyArn = Field(
        description="Your KMS key in that region, which encrypts the copies",
        examples=["arn:aws:kms:eu-west-1:111111111111:key/1234abcd-12ab-34cd-56ef-1234567890ab"],
    )
    expiry_days: int | None = Field(
        None,
        ge=14,  # an incremental backup needs a full one that can be over a week older
        le=3650,
        description="Days after which a copy is deleted; by default retention.backupDays, or 60",
    )


class StorageConfig(Section):
    removal: Removal = Field(
        Removal.GUARDED,
        description="guarded: buckets and their objects are never deleted with the stack;"
        " disposable: destroying the stack deletes the buckets and everything in"
        " them",
    )
    versioning: bool = Field(
        True, description="Keep overwritten and deleted objects for retention.noncurrentDays"
    )
    only_from_vpc: bool = Field(
        False,
        description="Allow access to objects only through the VPC endpoint. Bucket settings and"
        " the account's root user are not restricted",
    )
    outside_vpc_role_arns: tuple[RoleArn, ...] = Field(
        (), description="Roles that may access objects from outside the VPC"
    )
    access_logs: bool = Field(
        False, description="Log requests to the buckets, in a separate bucket"
    )
    backup_infrequent_days: int | None = Field(
        None, ge=30, le=3650, description="Age in days at which backups move to infrequent access"
    )
    backup_archive_days: int | None = Field(
        None,
        ge=30,
        le=3650,
        description="Age in days at which backups move to Glacier Instant Retrieval",
    )
    backup_lock_days: int | None = Field(
        None,
        ge=1,
        le=3650,
        description="Days during which nobody can delete a backup, not even the account owner",
    )

    backup_replica: BackupReplicaConfig | None = Field(
        None, description="Copies of backups in another region; none if not set"
    )
    spare_identities: int = spare_identities(10)
    warehouse_buckets: tuple[ListedWarehouse, ...] = Field(
        (),
        description="Warehouses with their own folders in the buckets for data and backups, and a"
        " role that can access no others. List a warehouse before you"
        " create it; it cannot be removed from the list",
        examples=[["main"]],
    )


def check_storage(config: AwsStackConfig) -> Iterator[Finding]:
    storage, backup_days = config.storage, config.retention.backup_days
    also = (("retention", "backupDays"),)
    if backup_days and (storage.backup_archive_days or 0) >= backup_days:
        yield Finding(
            ("storage", "backupArchiveDays"),
            f"is not less than retention.backupDays, {backup_days}",
            f"Use 30 to {backup_days - 1}, or remove it"
            if backup_days > 30
            else "Remove it, or keep backups longer",
            also,
        )
    yield from _check_infrequent(storage, backup_days)
    yield from _check_replica(config)
    if storage.outside_vpc_role_arns and not storage.only_from_vpc:
        yield Finding(
            ("storage", "outsideVpcRoleArns"),
            "have no effect while onlyFromVpc is false",
            "Set onlyFromVpc: true, or remove this key",
            also=(("storage", "onlyFromVpc"),),
        )
    if storage.backup_lock_days is None:
        return
    if backup_days and storage.backup_lock_days > backup_days:
        yield Finding(
            ("storage", "backupLockDays"),
            f"is longer than retention.backupDays, {backup_days}",
            f"Use {backup_days} or fewer",
            also,
        )
    if not storage.versioning:
        yield Finding(
            ("storage", "versioning"),
            "is not possible while backups are locked",
            "Set it to true",
            also=(("storage", "backupLockDays"),),
        )


def check_warehouse_buckets(config: AwsStackConfig) -> Iterator[Finding]:
    names, path = config.storage.warehouse_buckets, ("storage", "warehouseBuckets")
    for index, name in enumerate(names):
        role = f"{config.name}-{config.region}-{warehouse_suffix(name)}"
        if name in names[:index]:
            yield Finding((*path, index), "is listed twice", "List each warehouse once")
        elif (excess := len(role) - MAX_IAM_NAME_LENGTH) > 0:
            yield Finding(
                (*path, index),
                f"makes the name of its role, {role}, too long for IAM",
                f"Use at most {len(name) - excess} characters",
                also=(("name",), ("region",)),
            )
    if names and config.access.deployment_roles is RolesMadeBy.ONBOARDING:
        yield Finding(
            path,
            "needs a role for each warehouse, which an onboarding stack does not create",
            "Set access.deploymentRoles: deployment, or use a deployment for each warehouse",
            also=(("access", "deploymentRoles"),),
        )
    if config.encryption.tde and len(names) > MAX_SEPARATE_WITH_TDE:
        yield Finding(
            path,
            "has more warehouses than the role for data keys can trust",
            f"List at most {MAX_SEPARATE_WITH_TDE} while encryption.tde is true",
            also=(("encryption", "tde"),),
        )


def _check_infrequent(storage: StorageConfig, backup_days: int | None) -> Iterator[Finding]:
    """S3 allows the second transition only 30 days after the first."""
    first = storage.backup_infrequent_days
    if first is None:
        return
    path = ("storage", "backupInfrequentDays")
    second = storage.backup_archive_days
    if backup_days and first >= backup_days:
        yield Finding(
            path,
            f"is not less than retention.backupDays, {backup_days}",
            f"Use 30 to {backup_days - 1}, or remove it"
            if backup_days > 30
            else "Remove it, or keep backups longer",
            also=(("retention", "backupDays"),),
        )
    elif second is not None and second < first + 30:
        yield Finding(
            path,
            f"is less than 30 days before backupArchiveDays, {second}",
            f"Use 30 to {second - 30}"
            if second >= 60
            else "Remove it, or use a later backupArchiveDays",
            also=(("storage", "backupArchiveDays"),),
        )


def _check_replica(config: AwsStackConfig) -> Iterator[Finding]:
    replica, access = config.storage.backup_replica, config.access
    if replica is None:
        return
    path = ("storage", "backupReplica")
    if replica.region == config.region:
        yield Finding(
            (*path, "region"),
            "is the deployment's own region",
            "Use another region",
            (("region",),),
        )
    elif replica.region not in REGION_ZONES:
        yield Finding(
            (*path, "region"), "is not a public AWS region", nearest_regions(replica.region)
        )
    elif replica.key_arn.split(":")[3] != replica.region:
        yield Finding(
            (*path, "keyArn"),
            f"is not a key in {replica.region}",
            f"Use a key in {replica.region}",
            also=((*path, "region"),),
        )
    if not config.storage.versioning:
        yield Finding(
            ("storage", "versioning"),
            "is not possible while backups are copied",
            "Set it to true",
            also=(path,),
        )
    by_operator = access.operator_account is not None or access.role_arn is not None
    if by_operator and access.backup_replica_region != replica.region:
        yield Finding(
            ("access", "backupReplicaRegion"),
            "is not the region of storage.backupReplica"
            if access.backup_replica_region
            else "although storage.backupReplica is set",
            f"Set it to {replica.region}, here and in the onboarding stack",
            also=(path,),
        )
