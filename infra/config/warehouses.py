"""Warehouses and services. contract/declared/keys.py has the field of each key."""

from enum import StrEnum
from typing import Annotated, Any
from zoneinfo import available_timezones

from pydantic import AfterValidator, Field

from clickhouse_byoc.contract.limits import (
    DEFAULT_IDLING,
    DEFAULT_REPLICAS,
    KEEPER_MEMBERS,
    MAX_DISPLAY_NAME_LENGTH,
    MAX_MEMORY_GIB,
    MAX_REPLICAS,
    MAX_RULE_NAME_LENGTH,
    MIN_MEMORY_GIB,
    UNIT_GIB,
)
from clickhouse_byoc.contract.model import Service, Warehouse
from clickhouse_byoc.contract.names import MAX_SERVICE_NAME_LENGTH, MAX_WAREHOUSE_NAME_LENGTH
from clickhouse_byoc.contract.query_settings import Value, checked_settings
from clickhouse_byoc.contract.releases import WINDOW_HOURS, Channel
from clickhouse_byoc.contract.routing import Routing
from clickhouse_byoc.contract.scaling import (
    CLOCK,
    INITIAL_POLICY,
    MAX_SCHEDULE_RULES,
    Mode,
    Policy,
)
from clickhouse_byoc.contract.schemas.defaults import default_and_limits
from clickhouse_byoc.contract.service_spec import HOST_NAME, MAX_HOSTS, MAX_TAGS, TAG_KEY, TAG_VALUE
from clickhouse_byoc.contract.service_spec import SPEC as SERVICE
from clickhouse_byoc.contract.service_spec import Access as Access
from clickhouse_byoc.contract.service_spec import Role as Role
from clickhouse_byoc.contract.storage import Garbage
from clickhouse_byoc.contract.users import MAX_USERS
from clickhouse_byoc.contract.volume import Throughput, Volume
from clickhouse_byoc.contract.warehouse_spec import SPEC as WAREHOUSE
from clickhouse_byoc.contract.warehouse_spec import Disk as Disk
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.infra.config.backups import BackupConfig
from clickhouse_byoc.infra.config.cidr import Cidr
from clickhouse_byoc.infra.config.pipes import PipeConfig
from clickhouse_byoc.infra.config.section import (
    AnyCase,
    FinalDot,
    Section,
    name_validator,
    pattern_validator,
    wrong,
)
from clickhouse_byoc.infra.config.server_config import (
    OwnServerConfig,
    SecretName,
)
from clickhouse_byoc.infra.config.users import UserConfig


class StorageProfile(StrEnum):
    REPLICATED = "replicated"
    ZERO_COPY = "zero_copy"
    SHARED = "smt"


class DataRetention(StrEnum):
    RETAIN = "retain"
    DELETE = "delete"


class SystemTables(StrEnum):
    GRANTED = "granted"
    EVERYONE = "everyone"


class Day(StrEnum):
    MONDAY = "Mon"
    TUESDAY = "Tue"
    WEDNESDAY = "Wed"
    THURSDAY = "Thu"
    FRIDAY = "Fri"
    SATURDAY = "Sat"
    SUNDAY = "Sun"


def _replica_memory(gib: int) -> int:
    if not MIN_MEMORY_GIB <= gib <= MAX_MEMORY_GIB:
        raise wrong(
            "is out of range",
            f"Use a multiple of {UNIT_GIB} from {MIN_MEMORY_GIB} to {MAX_MEMORY_GIB}",
        )
    if gib % UNIT_GIB:
        down = gib - gib % UNIT_GIB
        raise wrong(f"is not a multiple of {UNIT_GIB} GiB", f"Use {down} or {down + UNIT_GIB}")
    return gib


def _time_zone(name: str) -> str:
    if name not in available_timezones():
        raise wrong("is not a known time zone", "Use an IANA name, such as Europe/Berlin")
    return name


def _query_settings(settings: dict[str, Value]) -> dict[str, Value]:
    try:
        return checked_settings(settings)
    except InvalidRequestError as error:
        raise wrong("has an invalid entry", error.problem.removesuffix(".")) from None


def _tag(pattern: str) -> AfterValidator:
    right = "Use letters, digits, dots, underscores and hyphens"
    return AfterValidator(pattern_validator(pattern, "is not valid in a tag", right))


Clock = Annotated[
    str, AfterValidator(pattern_validator(CLOCK, "is not a time", 'Use one such as "08:30"'))
]
DisplayName = Annotated[str, Field(min_length=1, max_length=MAX_DISPLAY_NAME_LENGTH)]
Replicas = Annotated[int, Field(ge=1, le=MAX_REPLICAS)]
ReplicaMemory = Annotated[int, AfterValidator(_replica_memory)]
WarehouseName = Annotated[str, name_validator(MAX_WAREHOUSE_NAME_LENGTH)]
ServiceName = Annotated[str, name_validator(MAX_SERVICE_NAME_LENGTH)]


class IdleConfig(Section):
    enabled: bool = Field(DEFAULT_IDLING, description="Stop the replicas when there are no queries")
    timeout_minutes: int = Field(
        **default_and_limits(SERVICE, "idle.timeoutMinutes"),
        description="Minutes without queries before the service goes to sleep",
    )


HostName = Annotated[
    str,
    AnyCase,
    FinalDot,
    Field(max_length=253),
    AfterValidator(
        pattern_validator(
            HOST_NAME, "is not a valid host name", "Use a name such as main.example.com"
        )
    ),
]


class HorizontalConfig(Section):
    min_replicas: Replicas = Field(description="Fewest replicas", examples=[3])
    max_replicas: Replicas = Field(description="Most replicas", examples=[6])


class ScalingConfig(Section):
    mode: Mode = Field(
        Mode.OFF, description="off, recommend or apply a size from memoryGib to maxMemoryGib"
    )
    policy: Policy = Field(INITIAL_POLICY, description="balanced, classic or target_tracking")
    horizontal: HorizontalConfig | None = Field(
        None, description="Scale the number of replicas instead of their memory"
    )


class ScheduleRuleConfig(Section):
    name: str = Field(
        min_length=1, max_length=MAX_RULE_NAME_LENGTH, description="Its name", examples=["office"]
    )
    at: Clock = Field(description="Start time", examples=["08:00"])
    until: Clock | None = Field(
        None, description="End time. Without it, the size is kept for at least 3 hours"
    )
    time_zone: Annotated[str, AfterValidator(_time_zone)] = Field("UTC", description="IANA zone")
    days: tuple[Day, ...] | None = Field(None, description="Days of the week; all if not set")
    replicas: Replicas | None = Field(None, description="Number of replicas during that time")
    memory_gib: ReplicaMemory | None = Field(None, description="Memory of a replica then, in GiB")


class ServiceTlsConfig(Section):
    secret: SecretName = Field(
        description="Secret in the namespace clickhouse with tls.crt and tls.key",
        examples=["main-tls"],
    )
    hosts: tuple[HostName, ...] = Field(
        (),
        max_length=MAX_HOSTS,
        description="Host names that clients connect to, in addition to those inside the cluster",
    )


class ServiceConfig(Section):
    name: ServiceName = Field(
        description="Name of the service, unique in the deployment", examples=["primary"]
    )
    display_name: DisplayName | None = Field(None, description="Name for people")
    role: Role = Field(
        description="primary (the first service of a warehouse) or secondary", examples=["primary"]
    )
    access: Access = Field(Service.access, description="readWrite or readOnly")
    replicas: int = Field(
        DEFAULT_REPLICAS,
        ge=1,
        le=MAX_REPLICAS,
        description="Number of replicas; a primary needs two or more",
    )
    memory_gib: ReplicaMemory = Field(
        MIN_MEMORY_GIB, description="Memory of a replica in GiB, with 1 CPU per 4 GiB"
    )
    max_memory_gib: ReplicaMemory | None = Field(
        None, description="Upper limit for vertical scaling; memoryGib by default"
    )
    scaling: ScalingConfig = Field(
        ScalingConfig.model_construct(), description="Autoscaling of the memory and CPU"
    )
    idle: IdleConfig = Field(
        IdleConfig.model_construct(), description="Scale to zero when there are no queries"
    )
    schedule: tuple[ScheduleRuleConfig, ...] = Field(
        (), max_length=MAX_SCHEDULE_RULES, description="Sizes at fixed times"
    )
    allowed_cidrs: tuple[Cidr, ...] = Field(
        (),
        description="Networks that clients may connect from. If empty, any client that the load"
        " balancers admit can use the ingress, and direct connections are refused",
    )
    tls: ServiceTlsConfig | None = Field(
        None, description="Terminate TLS in the replicas, on ports 8443 and 9440"
    )
    server_config: OwnServerConfig | None = Field(
        None, description="Your own server configuration, added to that of the warehouse"
    )
    mysql: bool = Field(False, description="Accept MySQL clients; needs endpoints.mysql")
    routing: Routing | None = Field(
        None, description="Which replica gets a client; by default client, or spread if read-only"
    )
    zone_safe_inserts: bool | None = Field(
        None,
        description="If not set, an insert waits for a second replica. false turns that off; true"
        " also requires a zone for each of up to three replicas",
    )
    own_merges: bool = Field(
        False, description="A read-only service merges parts instead of fetching merged ones"
    )
    settings: Annotated[dict[str, str | int | bool], AfterValidator(_query_settings)] = Field(
        {}, description="ClickHouse settings for the queries of users, such as max_execution_time"
    )
    tags: dict[Annotated[str, _tag(TAG_KEY)], Annotated[str, _tag(TAG_VALUE)]] = Field(
        {}, max_length=MAX_TAGS, description="Your own labels, for lists and costs"
    )
    pipes: tuple[PipeConfig, ...] = Field((), description="Pipes whose rows this service loads")


class KeeperConfig(Section):
    replicas: int = Field(
        **default_and_limits(WAREHOUSE, "keeper.replicas"),
        ge=min(KEEPER_MEMBERS),
        le=max(KEEPER_MEMBERS),
        description="Number of Keeper members: 1, 3 or 5",
    )
    memory_gib: int = Field(
        **default_and_limits(WAREHOUSE, "keeper.memoryGib"), description="Memory of a member in GiB"
    )
    volume_gib: int = Field(
        **default_and_limits(WAREHOUSE, "keeper.volumeGib"),
        description="Volume size of a member in GiB",
    )


class MaintenanceWindowConfig(Section):
    weekday: Day = Field(description="Day on which the window opens, in UTC", examples=["Sun"])
    start_hour_utc: int = Field(
        ge=min(WINDOW_HOURS),
        le=max(WINDOW_HOURS),
        multiple_of=6,
        description="Hour at which the six-hour window opens: 0, 6, 12 or 18",
        examples=[0],
    )


class WarehouseConfig(Section):
    name: WarehouseName = Field(description="Name of the warehouse", examples=["main"])
    display_name: DisplayName | None = Field(None, description="Name for people")
    version: str | None = Field(
        None, description="ClickHouse version; the default version of the deployment if not set"
    )
    channel: Channel = Field(
        Warehouse.channel,
        description="When a warehouse without a version gets a release of platform.releases: at"
        " once (fast), after two weeks (default) or after four weeks (slow)",
    )
    maintenance_window: MaintenanceWindowConfig | None = Field(
        None, description="When upgrades may start; at any time if not set"
    )
    storage_profile: StorageProfile = Field(
        StorageProfile(Warehouse.profile),
        description="replicated (one copy per replica), zero_copy (experimental in ClickHouse)"
        " or smt",
    )
    accept_experimental: bool = Field(False, description="Required for zero_copy")
    disk: Disk = Field(
        Warehouse.disk, description="Where table data is stored: objectStorage or volume"
    )
    tde: bool = Field(
        False,
        description="Encrypt data with data keys of the warehouse. Requires encryption.tde, and"
        " cannot change after creation",
    )
    seeding: bool | None = Field(
        None,
        description="Start new replicas from the objects of an existing one, instead of copying"
        " the data. If not set, once `byoc verify` has passed it",
    )
    garbage: Garbage | None = Field(
        None,
        description="What is done about objects in the data bucket that no replica refers to:"
        " report, delete or ignore. If not set, report until seeding is turned on in that way",
    )
    data_retention: DataRetention = Field(
        DataRetention(Warehouse.retention),
        description="What happens to the data when the primary is deleted",
    )
    backup: BackupConfig = Field(BackupConfig.model_construct(), description="Scheduled backups")
    system_tables: SystemTables = Field(
        SystemTables.GRANTED,
        description="Who reads the system tables: users who were granted that, or everyone",
    )
    carry_system_logs: bool = Field(
        True, description="Keep the system logs of a replica that is removed"
    )
    keeper: KeeperConfig = Field(
        KeeperConfig.model_construct(), description="Keeper cluster of the warehouse"
    )
    volume_gib: int | None = Field(
        **dict[str, Any](default_and_limits(WAREHOUSE, "replicaVolume.sizeGib"), default=None),
        description="Volume size of a replica in GiB, for metadata and cache. If not set, 100 or"
        " enough for a cache of 4 times the memory",
    )
    volume_throughput: Throughput = Field(
        Throughput.AUTO, description="Throughput of that volume per second; auto follows the CPUs"
    )
    packed_parts: bool = Field(
        True, description="Store each small part as one object, if version and storage allow it"
    )
    server_config: OwnServerConfig | None = Field(
        None, description="Your own server configuration for all services"
    )
    users: tuple[UserConfig, ...] = Field((), max_length=MAX_USERS, description="Database users")
    services: tuple[ServiceConfig, ...] = Field(
        min_length=1,
        description="One primary and any number of secondaries",
        examples=[[{"name": "primary", "role": "primary"}]],
    )

    @property
    def volume(self) -> Volume:
        grows = self.volume_gib is None and self.disk is Disk.OBJECT_STORAGE
        return Volume(size_gib=self.volume_gib or Volume.size_gib, grows=grows)
