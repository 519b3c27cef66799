"""Whether the replicas of a stack file fit on its nodes."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from clickhouse_byoc.contract.limits import MIN_MEMORY_GIB
from clickhouse_byoc.infra.config.node_pools import PoolPurpose
from clickhouse_byoc.infra.config.node_room import (
    Room,
)
from clickhouse_byoc.infra.config.section import Finding

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.clouds import CloudConfig


def replica_sizes(config: CloudConfig) -> Iterator[tuple[tuple[str | int, ...], int]]:
    """Yields the keys that set the memory of a replica, with their values."""
    if config.monitoring.logs.enabled:
        yield ("monitoring", "logs", "memoryGib"), config.monitoring.logs.memory_gib
    for index, warehouse in enumerate(config.warehouses):
        for position, service in enumerate(warehouse.services):
            path = ("warehouses", index, "services", position)
            yield (*path, "memoryGib"), service.memory_gib
            yield (*path, "maxMemoryGib"), service.max_memory_gib or 0


def replica_findings(config: CloudConfig, room: Room, types: str) -> Iterator[Finding]:
    """`types` is the cloud's word for the sizes of nodes."""
    if not any(pool.purpose is PoolPurpose.WORKLOAD for pool in config.cluster.node_pools):
        return  # reported with the pools
    for path, gib in replica_sizes(config):
        if gib > room.accepted:
            problem = "does not fit on any node of a workload pool"
            yield Finding(path, problem, remedy(room, types), also=(("cluster", "nodePools"),))


def replica_notes(config: CloudConfig, room: Room) -> Iterator[str]:
    for path, gib in replica_sizes(config):
        if room.fits < gib <= room.accepted:
            key = "".join(f"[{each}]" if isinstance(each, int) else f".{each}" for each in path)
            yield (
                f"byoc:{key[1:]}: {gib} GiB may not fit beside what a node reserves for itself, and"
                f" such a replica would never start. {remedy(room, 'nodes')}"
            )


def remedy(room: Room, types: str) -> str:
    smaller = f"{room.fits} or less, or " if room.fits >= MIN_MEMORY_GIB else ""
    return f"Use {smaller}larger {types}"
