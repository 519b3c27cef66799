"""Node pools on Google Cloud: machine types, sizes and how upgrades replace nodes."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config.gcp.machine_types import (
    FAMILIES,
    MIN_HYPERDISK_GIB,
    DiskType,
    Shape,
    shape,
)
from clickhouse_byoc.infra.config.node_pools import (
    Architecture,
    LabelValue,
    Pool,
    PoolPurpose,
    Taint,
    own_name,
    pool_findings,
    zone_findings,
)
from clickhouse_byoc.infra.config.node_room import (
    Room,
    largest_room,
)
from clickhouse_byoc.infra.config.replica_fit import replica_findings
from clickhouse_byoc.infra.config.section import AnyCase, Finding, wrong

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.gcp.stack import GcpStackConfig

LabelName = Annotated[str, AfterValidator(own_name("cloud.google.com", "gke.io"))]


def _machine_type(value: str) -> str:
    if shape(value) is None:
        raise wrong(
            "is not a machine type for nodes of the deployment",
            f"Use a type such as n4-standard-8, of one of the families {', '.join(FAMILIES)}",
        )
    return value


MachineType = Annotated[str, AnyCase, AfterValidator(_machine_type)]


class TaintConfig(Taint):
    key: LabelName = Field(description="Key of the taint", examples=["example.com/dedicated"])


class NodePoolConfig(Pool):
    machine_type: MachineType = Field(
        description="Machine type; c4a, n4a and t2a are Arm", examples=["n4-standard-8"]
    )
    min_nodes: int = Field(3, ge=0, le=1000, description="Minimum number of nodes in all zones")
    max_nodes: int = Field(
        9,
        ge=1,
        le=1000,
        description="Maximum number of nodes in all zones. GKE sets the number between the two",
    )
    max_surge: int = Field(
        1, ge=0, le=20, description="Nodes that an upgrade adds before it drains old ones"
    )
    max_unavailable: int = Field(
        0, ge=0, le=20, description="Nodes that an upgrade drains before it adds new ones"
    )
    volume_gib: int = Field(
        100, ge=30, le=16384, description="Boot disk of a node in GiB, for images and logs"
    )
    zones: tuple[Annotated[str, AnyCase], ...] | None = Field(
        None, description="Zones of the pool; all zones of the network by default"
    )
    labels: dict[LabelName, LabelValue] = Field({}, description="Additional node labels")
    taints: tuple[TaintConfig, ...] = Field(
        (), description="Additional node taints, to reserve the pool for your own pods"
    )

    @property
    def shape(self) -> Shape:
        found = shape(self.machine_type)
        assert found is not None
        return found

    @property
    def architecture(self) -> Architecture:
        return self.shape.family.architecture


DEFAULT_POOLS = (
    NodePoolConfig.model_construct(
        name="system", purpose=PoolPurpose.SYSTEM, machine_type="n4-standard-4"
    ),
    NodePoolConfig.model_construct(
        name="workload", purpose=PoolPurpose.WORKLOAD, machine_type="n4-standard-8"
    ),
)


def disk_type(pools: tuple[NodePoolConfig, ...]) -> DiskType | None:
    """The type that every pool accepts, because volumes follow their pods to other pools."""
    for candidate in DiskType:
        if all(candidate in pool.shape.family.disks for pool in pools):
            return candidate
    return None


def workload_room(pools: tuple[NodePoolConfig, ...]) -> Room:
    workload = (pool for pool in pools if pool.purpose is PoolPurpose.WORKLOAD)
    return largest_room(pool.shape.room for pool in workload)


def check_pools(config: GcpStackConfig) -> Iterator[Finding]:
    pools = config.cluster.node_pools
    yield from pool_findings(pools)
    for index, pool in enumerate(pools):
        yield from _check_pool(config, pool, ("cluster", "nodePools", index))
    if disk_type(pools) is None:
        first = pools[0].shape.family.disks[0]
        index = next(i for i, p in enumerate(pools) if first not in p.shape.family.disks)
        yield Finding(
            ("cluster", "nodePools", index, "machineType"),
            f"does not accept {first.value} disks, which {pools[0].machine_type} needs",
            "Use machine types that accept the same disks: c4, c4a, c4d, n4, n4a and n4d, or e2,"
            " n2, n2d, t2a and t2d. c3 and c3d fit both",
            also=(("cluster", "nodePools", 0, "machineType"),),
        )


def _check_pool(
    config: GcpStackConfig, pool: NodePoolConfig, path: tuple[str | int, ...]
) -> Iterator[Finding]:
    if pool.max_surge == pool.max_unavailable == 0:
        yield Finding(
            (*path, "maxSurge"),
            "is 0, and so is maxUnavailable, so an upgrade could not replace any node",
            "Use 1 or more",
            also=((*path, "maxUnavailable"),),
        )
    if config.network.zones:
        yield from zone_findings(pool.zones, config.network.zones, path)


def check_replicas_fit(config: GcpStackConfig) -> Iterator[Finding]:
    return replica_findings(config, workload_room(config.cluster.node_pools), "machine types")


def check_volume_sizes(config: GcpStackConfig) -> Iterator[Finding]:
    if disk_type(config.cluster.node_pools) is not DiskType.HYPERDISK:
        return
    for index, warehouse in enumerate(config.warehouses):
        sizes = (((), warehouse.volume.size_gib), (("keeper",), warehouse.keeper.volume_gib))
        for place, gib in sizes:
            if gib < MIN_HYPERDISK_GIB:
                yield Finding(
                    ("warehouses", index, *place, "volumeGib"),
                    "is smaller than any Hyperdisk, so the volume would never be created",
                    f"Use {MIN_HYPERDISK_GIB} or more",
                    also=(("cluster", "nodePools"),),
                )
