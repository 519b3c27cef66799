"""Node pools on Azure, and the agent pools of AKS that they consist of."""

from __future__ import annotations

import difflib
from collections.abc import Iterator
from typing import TYPE_CHECKING, Annotated, NamedTuple

from pydantic import AfterValidator, BeforeValidator, Field

from clickhouse_byoc.infra.config.azure.regions import ZONES
from clickhouse_byoc.infra.config.azure.vm_sizes import VM_SIZES, VmSize
from clickhouse_byoc.infra.config.node_pools import (
    Architecture,
    LabelValue,
    Pool,
    PoolPurpose,
    Taint,
    own_name,
    pool_findings,
)
from clickhouse_byoc.infra.config.node_room import (
    Room,
    largest_room,
)
from clickhouse_byoc.infra.config.replica_fit import replica_findings
from clickhouse_byoc.infra.config.section import (
    Finding,
    pattern_validator,
    rewrite_validator,
    wrong,
)

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig

MIN_SYSTEM_NODES, MIN_SYSTEM_CPUS = 2, 4
SPELLINGS = {name.lower(): name for name in VM_SIZES}


def _vm_size(value: str) -> str:
    if value not in VM_SIZES:
        for_any_pool = (name for name, size in VM_SIZES.items() if size.cpus >= MIN_SYSTEM_CPUS)
        near = difflib.get_close_matches(value, for_any_pool, n=1) or ["Standard_D8s_v5"]
        raise wrong(
            "is not a size for nodes of the deployment",
            f"Use a D or E size of version 5 or 6 with premium storage, such as {near[0]}",
        )
    return value


VmSizeName = Annotated[
    str, rewrite_validator(lambda name: SPELLINGS.get(name.lower(), name)), AfterValidator(_vm_size)
]
LabelName = Annotated[str, AfterValidator(own_name("azure.com"))]
PoolName = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"[a-z][a-z0-9]{0,10}",
            "is not a valid name",
            "Use 1 to 11 lower-case letters and digits, beginning with a letter",
        )
    ),
]
Zone = Annotated[
    str,
    BeforeValidator(lambda zone: str(zone) if isinstance(zone, int) else zone),
    AfterValidator(pattern_validator("|".join(ZONES), "is not a zone", "Use 1, 2 or 3")),
]


class TaintConfig(Taint):
    key: LabelName = Field(description="Key of the taint", examples=["example.com/dedicated"])


class NodePoolConfig(Pool):
    name: PoolName = Field(description="Name of the pool", examples=["workload"])
    vm_size: VmSizeName = Field(
        description="Size of the nodes; those with p, such as Standard_D8ps_v6, are Arm. Cannot"
        " change: add a pool with another name",
        examples=["Standard_D8s_v5"],
    )
    min_nodes: int = Field(3, ge=0, le=1000, description="Minimum number of nodes in all zones")
    max_nodes: int = Field(
        9,
        ge=1,
        le=1000,
        description="Maximum number of nodes in all zones. AKS sets the number between the two",
    )
    max_surge: int = Field(
        1, ge=1, le=20, description="Nodes that an upgrade adds in a zone before it drains old ones"
    )
    volume_gib: int = Field(
        128, ge=30, le=2048, description="OS disk of a node in GiB, for images and logs"
    )
    zones: tuple[Zone, ...] = Field(ZONES, min_length=1, description="Zones of the pool")
    labels: dict[LabelName, LabelValue] = Field({}, description="Additional node labels")
    taints: tuple[TaintConfig, ...] = Field(
        (), description="Additional node taints, to reserve the pool for your own pods"
    )

    @property
    def size(self) -> VmSize:
        return VM_SIZES[self.vm_size]

    @property
    def architecture(self) -> Architecture:
        return self.size.architecture


DEFAULT_POOLS = (
    NodePoolConfig.model_construct(
        name="system", purpose=PoolPurpose.SYSTEM, vm_size="Standard_D4s_v5"
    ),
    NodePoolConfig.model_construct(
        name="workload", purpose=PoolPurpose.WORKLOAD, vm_size="Standard_D8s_v5"
    ),
)


class AgentPool(NamedTuple):
    """One scale set of AKS."""

    name: str
    pool: NodePoolConfig
    zones: tuple[str, ...]
    min_nodes: int
    max_nodes: int


def default_pool(pools: tuple[NodePoolConfig, ...]) -> NodePoolConfig | None:
    """Returns the pool that is part of the cluster's resource and runs AKS's own pods."""
    return next((pool for pool in pools if pool.purpose is PoolPurpose.SYSTEM), None)


def agent_pools(pools: tuple[NodePoolConfig, ...]) -> list[AgentPool]:
    """The default pool comes first and spans its zones. The others have one in each zone, because
    the autoscaler cannot choose a zone within a scale set, and a volume ties its pod to one."""
    first = default_pool(pools)
    found: list[AgentPool] = []
    for pool in pools:
        if pool is first:
            found.insert(0, AgentPool(pool.name, pool, pool.zones, pool.min_nodes, pool.max_nodes))
            continue
        count = len(pool.zones)
        for index, zone in enumerate(sorted(pool.zones)):
            least, most = (
                total // count + (index < total % count)
                for total in (pool.min_nodes, pool.max_nodes)
            )
            found.append(AgentPool(f"{pool.name}{zone}", pool, (zone,), least, most))
    return found


def workload_room(pools: tuple[NodePoolConfig, ...]) -> Room:
    workload = (pool for pool in pools if pool.purpose is PoolPurpose.WORKLOAD)
    return largest_room(pool.size.room for pool in workload)


def check_pools(config: AzureStackConfig) -> Iterator[Finding]:
    pools = config.cluster.node_pools
    yield from pool_findings(pools)
    for index, pool in enumerate(pools):
        path = ("cluster", "nodePools", index)
        yield from _check_pool(pool, path)
        if pool is default_pool(pools):
            yield from _check_default_pool(pool, agent_pools(pools)[1:], path)


def _check_pool(pool: NodePoolConfig, path: tuple[str | int, ...]) -> Iterator[Finding]:
    if len(set(pool.zones)) < len(pool.zones):
        yield Finding((*path, "zones"), "has a zone twice", "List each zone once")
    elif pool.max_nodes < len(pool.zones):
        yield Finding(
            (*path, "maxNodes"),
            "leaves a zone of the pool without nodes",
            f"Use {len(pool.zones)} or more, or fewer zones",
            also=((*path, "zones"),),
        )


def _check_default_pool(
    pool: NodePoolConfig, others: list[AgentPool], path: tuple[str | int, ...]
) -> Iterator[Finding]:
    why = "for the first system pool, which runs AKS's own pods"
    if pool.min_nodes < MIN_SYSTEM_NODES:
        yield Finding((*path, "minNodes"), f"is too few {why}", f"Use {MIN_SYSTEM_NODES} or more")
    if pool.size.cpus < MIN_SYSTEM_CPUS:
        yield Finding(
            (*path, "vmSize"), f"is too small {why}", f"Use {MIN_SYSTEM_CPUS} vCPUs or more"
        )
    if pool.taints:
        yield Finding((*path, "taints"), f"are not possible {why}", "Move them to another pool")
    if any(other.name == pool.name for other in others):
        yield Finding(
            (*path, "name"), "is the name that another pool has in one zone", "Use another name"
        )


def check_replicas_fit(config: AzureStackConfig) -> Iterator[Finding]:
    return replica_findings(config, workload_room(config.cluster.node_pools), "machine types")
