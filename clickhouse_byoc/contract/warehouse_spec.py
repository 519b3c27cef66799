"""The spec of the custom resource Warehouse: the settings that its services share."""

from dataclasses import dataclass
from enum import StrEnum
from typing import Annotated

from clickhouse_byoc.contract.backup_plan import BUCKET, BackupPlan
from clickhouse_byoc.contract.limits import (
    DEFAULT_KEEPER_MEMBERS,
    DEFAULT_KEEPER_MEMORY_GIB,
    DEFAULT_KEEPER_VOLUME_GIB,
    KEEPER_MEMBERS,
    MAX_DISPLAY_NAME_LENGTH,
)
from clickhouse_byoc.contract.packed_parts import FIRST_VERSION
from clickhouse_byoc.contract.releases import Channel, Window
from clickhouse_byoc.contract.restore import RestoreFrom
from clickhouse_byoc.contract.schemas.fields import Field, flag, stored
from clickhouse_byoc.contract.schemas.parts import (
    IMAGE_PATTERN,
    OBJECT_PATTERN,
    immutable_rule,
    rule,
)
from clickhouse_byoc.contract.schemas.records import schema_of
from clickhouse_byoc.contract.server_config import SERVER_CONFIG, ServerConfig
from clickhouse_byoc.contract.storage import Garbage
from clickhouse_byoc.contract.users import MAX_USERS, USERS_BY_NAME, UserSpec
from clickhouse_byoc.contract.volume import Volume
from clickhouse_byoc.contract.warehouse_rules import SPEC_RULES

VERSION_PATTERN = r"^[0-9]+\.[0-9]+(\.[0-9]+){0,2}(-[a-z0-9.]+)?$"
MAX_DATA_KEYS = 50
SYSTEM_TABLES_FLAG = flag(["everyone", "granted"], true="granted")


class Retention(StrEnum):
    RETAIN = "retain"
    DELETE = "delete"


class Disk(StrEnum):
    OBJECT_STORAGE = "objectStorage"
    VOLUME = "volume"


@dataclass(frozen=True, kw_only=True)
class KeeperSize:
    replicas: Annotated[
        int,
        Field(
            "Number of members; odd, so that there is always a majority. Members are added and"
            " removed one at a time.",
            enum=list(KEEPER_MEMBERS),
            defaulted=True,
        ),
    ] = DEFAULT_KEEPER_MEMBERS
    memory_gib: Annotated[
        int, Field("Memory of one member in GiB.", minimum=1, maximum=64, defaulted=True)
    ] = DEFAULT_KEEPER_MEMORY_GIB
    volume_gib: Annotated[
        int,
        Field(
            "Volume size of one member in GiB. A Hyperdisk needs at least 4.",
            minimum=1,
            maximum=1000,
            defaulted=True,
            rules=[immutable_rule("keeper.volumeGib")],
        ),
    ] = DEFAULT_KEEPER_VOLUME_GIB
    image: Annotated[
        str, Field("Repository of the Keeper image.", pattern=IMAGE_PATTERN, maxLength=255)
    ] = ""


@dataclass(frozen=True, kw_only=True)
class Encryption:
    wanted: Annotated[
        int,
        Field(
            "Number of data keys. Add one to rotate: the newest key encrypts new files.",
            key="dataKeys",
            minimum=1,
            maximum=MAX_DATA_KEYS,
            defaulted=True,
            rules=[
                rule(
                    "self >= oldSelf",
                    "data keys cannot be removed, because existing files may need them",
                )
            ],
        ),
    ] = 1
    made: int = 0
    """Number of keys known to exist. Replicas are created with this many."""


@stored(rules=SPEC_RULES)
@dataclass(frozen=True, kw_only=True)
class WarehouseSpec:
    display_name: Annotated[
        str,
        Field(
            "Display name. It can be changed at any time; objects and commands keep the original"
            " name.",
            minLength=1,
            maxLength=MAX_DISPLAY_NAME_LENGTH,
        ),
    ] = ""
    version: Annotated[
        str,
        Field(
            "ClickHouse version of all services, used as the image tag; defaults to the"
            " deployment's version.",
            pattern=VERSION_PATTERN,
            maxLength=64,
        ),
    ] = ""
    image: Annotated[
        str,
        Field(
            "Repository of the server image; defaults to the deployment's repository.",
            pattern=IMAGE_PATTERN,
            maxLength=255,
        ),
    ] = ""
    channel: Annotated[
        Channel,
        Field(
            "How soon new versions arrive if no version is set: on release, two weeks later, or"
            " four weeks later.",
            defaulted=True,
        ),
    ] = Channel.DEFAULT
    window: Annotated[
        Window | None,
        Field(
            "Weekly six-hour window in which an upgrade of the server or Keeper image may start. If"
            " absent, upgrades start at any time.",
            key="maintenanceWindow",
        ),
    ] = None
    urgent_version: Annotated[
        str,
        Field(
            "A version to install without waiting for the maintenance window, such as a"
            " security fix.",
            pattern=VERSION_PATTERN,
            maxLength=64,
        ),
    ] = ""
    forced_version: Annotated[
        str,
        Field(
            "A version to install although servers may then not read the data, such as one that is"
            " older than status.dataFormat.",
            pattern=VERSION_PATTERN,
            maxLength=64,
        ),
    ] = ""
    profile: Annotated[
        str,
        Field(
            "How replicas store data: one copy each, shared objects (experimental upstream), or"
            " the vendor's shared engine.",
            key="storageProfile",
            enum=["replicated", "zero_copy", "smt"],
            defaulted=True,
            rules=[immutable_rule("storageProfile")],
        ),
    ] = "replicated"
    accept_experimental: Annotated[
        bool,
        Field(
            "Required for storageProfile zero_copy, which upstream does not consider ready for"
            " production.",
            defaulted=True,
        ),
    ] = False
    disk: Annotated[
        Disk,
        Field(
            "Where data parts are stored: in the deployment's data bucket, or on the replica's"
            " volume.",
            defaulted=True,
            rules=[immutable_rule("disk")],
        ),
    ] = Disk.OBJECT_STORAGE
    data_bucket: Annotated[
        str,
        Field(
            "Bucket for the data parts; defaults to the deployment's data bucket.",
            **BUCKET,
            rules=[immutable_rule("dataBucket")],
        ),
    ] = ""
    service_account: Annotated[
        str,
        Field(
            "Kubernetes service account of the servers. Its identity in the cloud needs access to"
            " the buckets. By default, the controller enters one that no other warehouse has.",
            pattern=OBJECT_PATTERN,
            maxLength=253,
        ),
    ] = ""
    credentials_secret: Annotated[
        str,
        Field(
            "Secret with the passwords, created by the controller; defaults to <name>-credentials.",
            pattern="^[a-z0-9]([-a-z0-9]*[a-z0-9])?$",
            maxLength=63,
        ),
    ] = ""
    keeper: Annotated[
        KeeperSize,
        Field("Keeper ensemble, shared by all services of the warehouse.", defaulted=True),
    ] = KeeperSize()
    volume: Annotated[
        Volume,
        Field(
            "Volume of one replica. It holds metadata and the cache, and also the data if disk is"
            " volume.",
            key="replicaVolume",
            defaulted=True,
        ),
    ] = Volume()
    seeding: Annotated[
        bool,
        Field(
            "New replicas start from pointers to the objects of an existing one, instead of copying"
            " the data. Can be changed at any time, and replaces no replica.",
            defaulted=True,
        ),
    ] = False
    share_once_verified: Annotated[
        bool,
        Field(
            "The controller turns on seeding and sets garbage to delete once `byoc verify` has"
            " passed both for the warehouse's release. It then removes this field.",
            omit_default=True,
        ),
    ] = False
    packed_parts: Annotated[
        bool,
        Field(
            "Store each small part as one object, which saves most requests to the bucket. Begins"
            f" when all replicas run {FIRST_VERSION} or newer, and replaces them. Cannot be turned"
            " off.",
            defaulted=True,
            rules=[rule("self || !oldSelf", "packedParts cannot be turned off")],
        ),
    ] = False
    carry_logs: Annotated[
        bool,
        Field(
            "Before a replica is removed, copy its system logs of the last 30 days (query_log"
            " and others, but not metric logs) to a remaining replica.",
            key="carrySystemLogs",
            defaulted=True,
        ),
    ] = True
    system_tables_granted: Annotated[
        bool,
        Field(
            "Who can read the system tables, whose logs contain the texts of all queries: every"
            " user, or only users with a grant for them. Time-limited access to system tables"
            " requires granted, which the controller writes into a new warehouse. After a change,"
            " new replicas replace the existing ones.",
            key="systemTables",
            convert=SYSTEM_TABLES_FLAG,
        ),
    ] = False
    """The schema has no default, because that would also apply to stored objects."""
    retention: Annotated[
        Retention,
        Field(
            "What happens to the data when the primary is deleted.",
            key="dataRetention",
            defaulted=True,
        ),
    ] = Retention.RETAIN
    garbage: Annotated[
        Garbage,
        Field(
            "What is done about objects in the data bucket that no replica refers to. With ignore,"
            " missing objects are not looked for either.",
            defaulted=True,
        ),
    ] = Garbage.REPORT
    server_config: Annotated[ServerConfig, SERVER_CONFIG] = ServerConfig()
    encryption: Annotated[
        Encryption | None,
        Field(
            "Encrypt everything that the servers write with data keys of the warehouse, which the"
            " deployment's KMS key protects. Encryption cannot be enabled or disabled after"
            " creation."
        ),
    ] = None
    backup: Annotated[
        BackupPlan,
        Field("Scheduled backups of the warehouse, written by its primary.", defaulted=True),
    ] = BackupPlan()
    users: Annotated[
        tuple[tuple[str, UserSpec], ...],
        Field(
            "Database users by name, each with access, databases, passwordSecret and adopt. An"
            " entry is applied when it changes.",
            convert=USERS_BY_NAME,
            maxProperties=MAX_USERS,
        ),
    ] = ()
    users_revision: Annotated[
        str, Field("A new value applies the access of all these users again.", maxLength=64)
    ] = ""
    restore_from: Annotated[
        RestoreFrom | None,
        Field("Restore a backup into this new warehouse. Services can be added right away."),
    ] = None


SPEC = schema_of(WarehouseSpec, description="Settings shared by all services of the warehouse.")


def can_pack_parts(warehouse: WarehouseSpec) -> bool:
    """Packed parts save nothing on a volume, and are not tested with shared objects."""
    return warehouse.disk is Disk.OBJECT_STORAGE and warehouse.profile == WarehouseSpec.profile
