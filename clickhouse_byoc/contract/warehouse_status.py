"""The status of the custom resource Warehouse."""

from dataclasses import dataclass
from datetime import datetime
from typing import Annotated

from clickhouse_byoc.contract.conditions import ObjectStatus
from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.keeper_ensemble import MemberStatus
from clickhouse_byoc.contract.keeper_recovery import Recovery
from clickhouse_byoc.contract.limits import KEEPER_MEMBERS
from clickhouse_byoc.contract.loss import Loss
from clickhouse_byoc.contract.restore import EarlierRestores, Restore
from clickhouse_byoc.contract.schemas.fields import Field, list_map
from clickhouse_byoc.contract.schemas.records import read
from clickhouse_byoc.contract.storage import StorageStatus
from clickhouse_byoc.contract.table_restore import TableRestore
from clickhouse_byoc.contract.users import UserStatus
from clickhouse_byoc.contract.warehouse_data import WarehouseData
from clickhouse_byoc.contract.warehouse_spec import SYSTEM_TABLES_FLAG

PHASES = ("Pending", "Creating", "Ready", "Scaling", "Degraded", "Deleting")


@dataclass(frozen=True, kw_only=True)
class ProfileStatus:
    profile: Annotated[str, Field("Name of the profile.")] = ""
    shared_bytes: Annotated[bool | None, Field("Whether replicas share one copy of the data.")] = (
        None
    )
    multi_writer: Annotated[bool | None, Field("Whether several services can write.")] = None
    needs_live_peer: Annotated[
        bool | None, Field("Whether a waking replica must fetch data from a running one.")
    ] = None
    production: Annotated[
        bool | None, Field("Whether upstream considers it ready for production.")
    ] = None


@dataclass(frozen=True, kw_only=True)
class KeeperStatus:
    members: Annotated[int | None, Field("Target number of members.")] = None
    ready: Annotated[int | None, Field("Number of voting members that are ready.")] = None
    counted: Annotated[int | None, Field("Number of voting members.")] = None
    founded: Annotated[
        bool | None, Field("Whether all initial members have been ready at the same time.")
    ] = None
    data_lost: Annotated[
        bool, Field("Whether too few members have their data for a majority.", omit_default=True)
    ] = False
    summary: Annotated[str, Field("Number of ready, voting and target members.")] = ""
    image: Annotated[str, Field("Image that the members run.")] = ""
    ensemble: Annotated[
        tuple[MemberStatus, ...],
        Field(
            "Members, including those being added or removed.",
            items="One member.",
            **list_map("member", max(KEEPER_MEMBERS)),
        ),
    ] = ()


@dataclass(frozen=True, kw_only=True)
class EncryptionStatus:
    data_keys: Annotated[
        int, Field("Number of existing data keys; the newest encrypts new files.")
    ] = 0
    kms_key_arns: Annotated[tuple[str, ...], Field("KMS keys that encrypt the data keys.")] = ()


@dataclass(frozen=True, kw_only=True)
class BackupsStatus:
    count: Annotated[int, Field("Number of good backups.")] = 0
    newest: Annotated[str | None, Field("Name of the newest good backup.")] = None
    newest_at: Annotated[datetime | None, Field("End time of the newest good backup.")] = None
    next_at: Annotated[datetime | None, Field("Time of the next scheduled backup.")] = None
    running: Annotated[str | None, Field("Name of the backup in progress.")] = None
    failing: Annotated[str | None, Field("Name of the newest backup, if it failed.")] = None
    problem: Annotated[str | None, Field("Why backups will not last as long as needed.")] = None


@dataclass(frozen=True, kw_only=True)
class WarehouseReport(ObjectStatus):
    """The fields that each pass over the warehouse writes."""

    phase: Annotated[str, Field("Current phase.", enum=list(PHASES))] = ""
    version: Annotated[str, Field("Version that the services run.")] = ""
    image: Annotated[str, Field("Image that the services run or are being upgraded to.")] = ""
    data_format: Annotated[
        str,
        Field(
            "Release whose formats the servers write. Older ones are refused.", omit_default=True
        ),
    ] = ""
    storage: Annotated[ProfileStatus, Field("Properties of the storage profile.")] = ProfileStatus()
    keeper: Annotated[KeeperStatus, Field("The Keeper ensemble.")] = KeeperStatus()
    encryption: Annotated[
        EncryptionStatus | None, Field("Data keys, if the warehouse is encrypted.")
    ] = None
    services: Annotated[int | None, Field("Number of services in the warehouse.", minimum=0)] = None
    credentials_secret: Annotated[str, Field("Name of the Secret with the passwords.")] = ""
    system_tables_granted: Annotated[
        bool,
        Field(
            "Who can read the system tables. It stays if the field is removed from the spec.",
            key="systemTables",
            convert=SYSTEM_TABLES_FLAG,
        ),
    ] = False
    recovery: Annotated[
        Recovery | None, Field("The last recovery from a Keeper that lost its data.")
    ] = None


@dataclass(frozen=True, kw_only=True)
class WarehouseStatus(WarehouseReport):
    """The further fields are written only when they change, each by one task of the controller."""

    packed_parts: Annotated[bool, Field("Whether new replicas write packed parts.")] = False
    backups: Annotated[BackupsStatus, Field("Backups of this warehouse.")] = BackupsStatus()
    restore: Annotated[Restore | None, Field("Progress of the restore into this warehouse.")] = None
    table_restore: Annotated[
        TableRestore | None, Field("The last restore of a table or a database into this warehouse.")
    ] = None
    earlier_restores: Annotated[
        EarlierRestores | None, Field("The check of tables that an earlier release has restored.")
    ] = None
    collector: Annotated[
        StorageStatus, Field("Objects in the data bucket, and the passes that examine them.")
    ] = StorageStatus()
    data: Annotated[
        WarehouseData | None, Field("Size of the data, and how fast new replicas got it.")
    ] = None
    loss: Annotated[Loss, Field("Parts that ClickHouse has given up.")] = Loss()
    users: Annotated[
        tuple[UserStatus, ...], Field("The users of the spec, as last seen.", items="One user.")
    ] = ()
    erase_refused_at: Annotated[
        datetime | None, Field("Since when the bucket refuses to erase the deleted data.")
    ] = None

    @property
    def data_bytes(self) -> int:
        return self.data.size.bytes if self.data else 0


def warehouse_status_of(document: ReadOnlyDocument | None) -> WarehouseStatus:
    """Never fails: a value of a newer release reads as the default. So a step that could lose data
    must use `warehouse_from`, or the parser of its section."""
    return read(WarehouseStatus, (document or {}).get("status"), lenient=True)
