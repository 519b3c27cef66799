"""Checks that replicas fit on the nodes; one that is too large would never start."""

import re
from collections.abc import Iterator
from typing import TYPE_CHECKING, NamedTuple

from clickhouse_byoc.contract.limits import UNIT_GIB
from clickhouse_byoc.infra.config.aws.node_pools import INSTANCE_TYPE, PoolPurpose
from clickhouse_byoc.infra.config.logs import check_log_store_fits
from clickhouse_byoc.infra.config.section import Finding

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.stack import AwsStackConfig

GIB_PER_CPU = {"c": 2, "m": 4, "r": 8}
CPUS = {"medium": 1, "large": 2, "xlarge": 4}


class Shape(NamedTuple):
    cpus: int
    gib: int

    @property
    def largest_replica_gib(self) -> int:
        """A replica has 1 CPU per 4 GiB, and the node reserves some of each for itself."""
        units = min(self.cpus - 1, (self.gib - 1) // UNIT_GIB)
        return units * UNIT_GIB


def shape(instance_type: str) -> Shape | None:
    """CPUs and memory of instance families with a fixed ratio; None for others."""
    match = INSTANCE_TYPE.fullmatch(instance_type)
    family, size = (match["family"], instance_type.rpartition(".")[2]) if match else ("", "")
    multiple = re.fullmatch(r"(\d+)xlarge", size)
    cpus = int(multiple[1]) * CPUS["xlarge"] if multiple else CPUS.get(size)
    if cpus is None or family not in GIB_PER_CPU:
        return None
    return Shape(cpus=cpus, gib=cpus * GIB_PER_CPU[family])


def largest_replica_gib(config: "AwsStackConfig") -> int | None:
    """Returns None if the size of an instance type in a workload pool is unknown."""
    shapes = [
        shape(instance_type)
        for pool in config.cluster.node_pools
        if pool.purpose is PoolPurpose.WORKLOAD
        for instance_type in pool.instance_types
    ]
    known = [found for found in shapes if found is not None]
    if not known or len(known) < len(shapes):
        return None
    return max(found.largest_replica_gib for found in known)


def check_node_fit(config: "AwsStackConfig") -> Iterator[Finding]:
    largest = largest_replica_gib(config)
    if largest is None:
        return
    yield from check_log_store_fits(config, largest)
    for index, warehouse in enumerate(config.warehouses):
        for position, service in enumerate(warehouse.services):
            path = ("warehouses", index, "services", position)
            for name, gib in (
                ("memoryGib", service.memory_gib),
                ("maxMemoryGib", service.max_memory_gib or 0),
            ):
                if gib > largest:
                    yield Finding(
                        (*path, name),
                        "does not fit on any node of a workload pool",
                        f"Use {largest} or less, or larger instance types",
                        also=(("cluster", "nodePools"),),
                    )
