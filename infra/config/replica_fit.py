"""Whether the replicas of a stack file fit on its nodes."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from clickhouse_byoc.contract.limits import MIN_MEMORY_GIB
from clickhouse_byoc.infra.config.logs import check_log_store_fits
from clickhouse_byoc.infra.config.node_pools import PoolPurpose
from clickhouse_byoc.infra.config.section import Finding

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.clouds import CloudConfig


def replica_findings(config: "CloudConfig", largest: int) -> Iterator[Finding]:
    """`largest` is the memory in GiB of the largest replica that fits."""
    if not any(pool.purpose is PoolPurpose.WORKLOAD for pool in config.cluster.node_pools):
        return  # reported with the pools
    smaller = f"{largest} or less, or " if largest >= MIN_MEMORY_GIB else ""
    yield from check_log_store_fits(config, largest)
    for index, warehouse in enumerate(config.warehouses):
        for position, service in enumerate(warehouse.services):
            for name, gib in (
                ("memoryGib", service.memory_gib),
                ("maxMemoryGib", service.max_memory_gib or 0),
            ):
                if gib > largest:
                    yield Finding(
                        ("warehouses", index, "services", position, name),
                        "does not fit on any node of a workload pool",
                        f"Use {smaller}larger machine types",
                        also=(("cluster", "nodePools"),),
                    )
