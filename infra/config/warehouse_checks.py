"""Checks of warehouses and services that involve several keys."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from clickhouse_byoc.contract.limits import MAX_REPLICAS, MIN_PRIMARY_REPLICAS
from clickhouse_byoc.contract.service_spec import Access as Access
from clickhouse_byoc.contract.service_spec import Role as Role
from clickhouse_byoc.contract.storage import Garbage
from clickhouse_byoc.contract.warehouse_spec import Disk as Disk
from clickhouse_byoc.infra.config.pipe_checks import check_pipes
from clickhouse_byoc.infra.config.section import (
    Finding,
)
from clickhouse_byoc.infra.config.server_config import (
    as_requested,
    check_server_config,
)
from clickhouse_byoc.infra.config.warehouses import ServiceConfig, StorageProfile, WarehouseConfig
from clickhouse_byoc.warehouses.admission import MAX_SERVICES

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.clouds import AnyConfig


def check_warehouses(config: AnyConfig) -> Iterator[Finding]:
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
        for position, user in enumerate(warehouse.users):
            if any(other.name == user.name for other in warehouse.users[:position]):
                place = (*path, "users", position, "name")
                yield Finding(place, "is used twice", "Use a unique name")
        shared = as_requested(warehouse.server_config)
        for position, service in enumerate(warehouse.services):
            service_path = (*path, "services", position)
            if service.name in service_names:
                yield Finding((*service_path, "name"), "is used twice", "Use a unique name")
            service_names.add(service.name)
            yield from _check_service(service, service_path)
            yield from _check_range(service, service_path)
            yield from _check_schedule(service, service_path)
            yield from check_server_config(service.server_config, service_path, shared)
            if service.mysql and not config.endpoints.mysql:
                yield Finding(
                    (*service_path, "mysql"),
                    "needs a port on the load balancers",
                    "Set endpoints.mysql to true, or remove this key",
                    also=(("endpoints", "mysql"),),
                )
    yield from _check_tls_names(config)
    yield from check_pipes(config)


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


def _check_tls_names(config: AnyConfig) -> Iterator[Finding]:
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


def _check_range(service: ServiceConfig, path: tuple[str | int, ...]) -> Iterator[Finding]:
    band, place = service.scaling.horizontal, (*path, "scaling", "horizontal")
    if band is None:
        return
    if service.max_memory_gib not in (None, service.memory_gib):
        yield Finding(place, "needs replicas of one size", "Remove it, or maxMemoryGib")
    if band.min_replicas > band.max_replicas:
        yield Finding((*place, "maxReplicas"), "is below minReplicas", "Use a larger number")
    elif service.role is Role.PRIMARY and band.min_replicas < MIN_PRIMARY_REPLICAS:
        right = f"Use {MIN_PRIMARY_REPLICAS} or more"
        yield Finding((*place, "minReplicas"), "is too few for a primary", right)
    elif "replicas" in service.model_fields_set and not (
        band.min_replicas <= service.replicas <= band.max_replicas
    ):
        right = f"Use {band.min_replicas} to {band.max_replicas}, or remove this key"
        yield Finding((*path, "replicas"), "is outside scaling.horizontal", right)


def _check_schedule(service: ServiceConfig, path: tuple[str | int, ...]) -> Iterator[Finding]:
    low, high = service.memory_gib, service.max_memory_gib or service.memory_gib
    for index, rule in enumerate(service.schedule):
        place = (*path, "schedule", index)
        if any(other.name == rule.name for other in service.schedule[:index]):
            yield Finding((*place, "name"), "is used twice", "Use a unique name")
        if rule.replicas is None and rule.memory_gib is None:
            yield Finding(place, "sets no size", "Set replicas, memoryGib or both")
        if rule.memory_gib and not low <= rule.memory_gib <= high:
            right = f"Use {low} to {high}, or raise maxMemoryGib"
            yield Finding((*place, "memoryGib"), "is outside the bounds of the service", right)
        if rule.replicas and (rule.replicas == 1) != (service.replicas == 1):
            wrong = "would need a change from several replicas to one, which is not possible"
            yield Finding((*place, "replicas"), wrong, "Give the service and the rule two or more")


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
    if service.zone_safe_inserts and service.access is Access.READ_ONLY:
        yield Finding(
            (*path, "zoneSafeInserts"),
            "needs a service that writes",
            "Use access readWrite, or remove this key",
            also=((*path, "access"),),
        )
    if service.own_merges and service.access is not Access.READ_ONLY:
        yield Finding(
            (*path, "ownMerges"),
            "is for read-only services, because one that writes always merges by itself",
            "Remove this key",
            also=((*path, "access"),),
        )
    if service.max_memory_gib is not None and service.max_memory_gib < service.memory_gib:
        yield Finding(
            (*path, "maxMemoryGib"),
            f"is below memoryGib, {service.memory_gib}",
            f"Use {service.memory_gib} or more",
            also=((*path, "memoryGib"),),
        )
