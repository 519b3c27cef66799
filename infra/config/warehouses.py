"""Warehouses and services to create with the deployment; the controller owns later changes."""

from collections.abc import Iterator
from enum import StrEnum
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.contract.limits import (
    DEFAULT_IDLING,
    KEEPER_MEMBERS,
    MAX_MEMORY_GIB,
    MAX_REPLICAS,
    MIN_MEMORY_GIB,
    MIN_PRIMARY_REPLICAS,
    STACK_FILE_REPLICAS,
    UNIT_GIB,
    ZONE_SAFE_REPLICAS,
)
from clickhouse_byoc.contract.model import Service, Warehouse
from clickhouse_byoc.contract.names import MAX_SERVICE_NAME_LENGTH, MAX_WAREHOUSE_NAME_LENGTH
from clickhouse_byoc.contract.releases import WINDOW_HOURS, Channel
from clickhouse_byoc.contract.routing import Routing
from clickhouse_byoc.contract.schemas.defaults import default_and_limits
from clickhouse_byoc.contract.service_spec import HOST_NAME, MAX_HOSTS
from clickhouse_byoc.contract.service_spec import SPEC as SERVICE
from clickhouse_byoc.contract.service_spec import Access as Access
from clickhouse_byoc.contract.service_spec import Role as Role
from clickhouse_byoc.contract.storage import Garbage
from clickhouse_byoc.contract.volume import Throughput, Volume
from clickhouse_byoc.contract.warehouse_spec import SPEC as WAREHOUSE
from clickhouse_byoc.contract.warehouse_spec import Disk as Disk
from clickhouse_byoc.infra.config.cidr import Cidr
from clickhouse_byoc.infra.config.section import (
    AnyCase,
    FinalDot,
    Finding,
    Section,
    pattern_validator,
    wrong,
)
from clickhouse_byoc.infra.config.server_config import (
    OwnServerConfig,
    SecretName,
    as_requested,
    check_server_config,
)
from clickhouse_byoc.warehouses.admission import MAX_SERVICES

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.clouds import AnyConfig


class StorageProfile(StrEnum):
    REPLICATED = "replicated"
    ZERO_COPY = "zero_copy"
    SHARED = "smt"


class DataRetention(StrEnum):
    RETAIN = "retain"
    DELETE = "delete"


class Day(StrEnum):
    MONDAY = "Mon"
    TUESDAY = "Tue"
    WEDNESDAY = "Wed"
    THURSDAY = "Thu"
    FRIDAY = "Fri"
    SATURDAY = "Sat"
    SUNDAY = "Sun"


def _name(longest: int) -> AfterValidator:
    return AfterValidator(
        pattern_validator(
            rf"(?=.{{1,{longest}}}$)[a-z]([-a-z0-9]*[a-z0-9])?",
            "is not a valid name",
            f"Use 1 to {longest} lower-case letters, digits and hyphens, beginning with a letter",
        )
    )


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


ReplicaMemory = Annotated[int, AfterValidator(_replica_memory)]
WarehouseName = Annotated[str, _name(MAX_WAREHOUSE_NAME_LENGTH)]
ServiceName = Annotated[str, _name(MAX_SERVICE_NAME_LENGTH)]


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
    role: Role = Field(
        description="primary (the first service of a warehouse) or secondary", examples=["primary"]
    )
    access: Access = Field(Service.access, description="readWrite or readOnly")
    replicas: int = Field(
        STACK_FILE_REPLICAS,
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
    idle: IdleConfig = Field(
        IdleConfig.model_construct(), description="Scale to zero when there are no queries"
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
    zone_safe_inserts: bool = Field(
        False, description="Answer an insert only when replicas in two zones have its rows"
    )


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
    seeding: bool = Field(
        False,
        description="Start new replicas from the objects of an existing one, instead of copying"
        " the data",
    )
    garbage: Garbage = Field(
        Warehouse.garbage,
        description="What is done about objects in the data bucket that no replica refers to:"
        " report, delete or ignore",
    )
    data_retention: DataRetention = Field(
        DataRetention(Warehouse.retention),
        description="What happens to the data when the primary is deleted",
    )
    keeper: KeeperConfig = Field(
        KeeperConfig.model_construct(), description="Keeper cluster of the warehouse"
    )
    volume_gib: int | None = Field(
        **default_and_limits(WAREHOUSE, "replicaVolume.sizeGib") | {"default": None},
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
    services: tuple[ServiceConfig, ...] = Field(
        min_length=1,
        description="One primary and any number of secondaries",
        examples=[[{"name": "primary", "role": "primary"}]],
    )

    @property
    def volume(self) -> Volume:
        grows = self.volume_gib is None and self.disk is Disk.OBJECT_STORAGE
        return Volume(size_gib=self.volume_gib or Volume.size_gib, grows=grows)


def check_warehouses(config: "AnyConfig") -> Iterator[Finding]:
    names: set[str] = set()
    service_names: set[str] = set()
    for index, warehouse in enumerate(config.warehouses):
        path = ("warehouses", index)
        if warehouse.name in names:
            yield Finding((*path, "name"), "is used twice", "Use a unique name")
        names.add(warehouse.name)
        yield from _check_storage(warehouse, path)
        yield from _check_roles(warehouse, path)
        yield from check_server_config(warehouse.server_config, path)
        shared = as_requested(warehouse.server_config)
        for position, service in enumerate(warehouse.services):
            service_path = (*path, "services", position)
            if service.name in service_names:
                yield Finding((*service_path, "name"), "is used twice", "Use a unique name")
            service_names.add(service.name)
            yield from _check_service(service, service_path)
            yield from check_server_config(service.server_config, service_path, shared)
            if service.mysql and not config.endpoints.mysql:
                yield Finding(
                    (*service_path, "mysql"),
                    "needs a port on the load balancers",
                    "Set endpoints.mysql to true, or remove this key",
                    also=(("endpoints", "mysql"),),
                )
    yield from _check_tls_names(config)


def _check_storage(warehouse: WarehouseConfig, path: tuple[str | int, ...]) -> Iterator[Finding]:
    if warehouse.keeper.replicas % 2 == 0:
        yield Finding(
            (*path, "keeper", "replicas"),
            "is an even number, but a majority needs an odd number of members",
            "Use 1, 3 or 5",
        )
    profile = warehouse.storage_profile
    if profile is StorageProfile.ZERO_COPY and not warehouse.accept_experimental:
        yield Finding(
            (*path, "storageProfile"),
            "is experimental in ClickHouse and can lose data",
            "Use replicated, or set acceptExperimental: true",
            also=((*path, "acceptExperimental"),),
        )
    chosen = {"seeding": warehouse.seeding, "garbage": warehouse.garbage is Garbage.DELETE}
    for key, is_chosen in chosen.items():
        if is_chosen and (
            profile is not StorageProfile.REPLICATED or warehouse.disk is Disk.VOLUME
        ):
            yield Finding(
                (*path, key),
                "needs storageProfile replicated and disk objectStorage",
                "Remove it, or use these two",
                also=((*path, "storageProfile"), (*path, "disk")),
            )
    if profile is not StorageProfile.REPLICATED and warehouse.disk is Disk.VOLUME:
        yield Finding(
            (*path, "disk"),
            f"cannot store the shared data of {profile.value}",
            "Use objectStorage",
            also=((*path, "storageProfile"),),
        )


def _check_tls_names(config: "AnyConfig") -> Iterator[Finding]:
    """Clients wake a sleeping service by its host name, so each name must be unique."""
    claimed: set[str] = set()
    for index, warehouse in enumerate(config.warehouses):
        for position, service in enumerate(warehouse.services):
            for place, host in enumerate(service.tls.hosts if service.tls else ()):
                path = ("warehouses", index, "services", position, "tls", "hosts", place)
                if host in claimed:
                    yield Finding(path, "is used twice", "Use a name that no other service has")
                claimed.add(host)


def _check_roles(warehouse: WarehouseConfig, path: tuple[str | int, ...]) -> Iterator[Finding]:
    primaries = [
        index for index, service in enumerate(warehouse.services) if service.role is Role.PRIMARY
    ]
    roles = tuple((*path, "services", i, "role") for i in range(len(warehouse.services)))
    if not primaries:
        yield Finding(
            (*path, "services"), "has no primary", "Give one service role: primary", also=roles
        )
    for index in primaries[1:]:
        yield Finding(
            (*path, "services", index, "role"),
            "is a second primary",
            "Use secondary",
            also=((*path, "services", primaries[0], "role"),),
        )
    if len(warehouse.services) > MAX_SERVICES:
        yield Finding(
            (*path, "services"),
            f"has {len(warehouse.services)} services",
            f"Use {MAX_SERVICES} or fewer in a warehouse",
        )


def _check_service(service: ServiceConfig, path: tuple[str | int, ...]) -> Iterator[Finding]:
    also = ((*path, "role"),)
    if service.role is Role.PRIMARY:
        if service.access is Access.READ_ONLY:
            yield Finding((*path, "access"), "is not allowed for a primary", "Use readWrite", also)
        if service.replicas < MIN_PRIMARY_REPLICAS:
            yield Finding(
                (*path, "replicas"),
                "is too few for a primary",
                f"Use {MIN_PRIMARY_REPLICAS} to {MAX_REPLICAS}",
                also,
            )
    may_be_zone_safe = (
        service.access is Access.READ_WRITE and service.replicas in ZONE_SAFE_REPLICAS
    )
    if service.zone_safe_inserts and not may_be_zone_safe:
        yield Finding(
            (*path, "zoneSafeInserts"),
            "needs a service that writes, with one replica in each zone",
            "Use access readWrite and 2 or 3 replicas, or remove this key",
            also=((*path, "replicas"), (*path, "access")),
        )
    if service.max_memory_gib is not None and service.max_memory_gib < service.memory_gib:
        yield Finding(
            (*path, "maxMemoryGib"),
            f"is below memoryGib, {service.memory_gib}",
            f"Use {service.memory_gib} or more",
            also=((*path, "memoryGib"),),
        )
