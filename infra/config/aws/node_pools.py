"""Node pools: instance types, sizes, labels and taints."""

from __future__ import annotations

import re
from collections.abc import Iterator
from enum import StrEnum
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config.node_pools import Architecture as Architecture
from clickhouse_byoc.infra.config.node_pools import (
    LabelValue,
    Pool,
    Taint,
    own_name,
    pool_findings,
    zone_findings,
)
from clickhouse_byoc.infra.config.node_pools import PoolPurpose as PoolPurpose
from clickhouse_byoc.infra.config.node_pools import TaintEffect as TaintEffect
from clickhouse_byoc.infra.config.section import AnyCase, Finding, wrong

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.stack import AwsStackConfig


class Replacement(StrEnum):
    """Whether an update adds new nodes first, or removes old ones first."""

    SURGE = "surge"
    IN_PLACE = "inPlace"


INSTANCE_TYPE = re.compile(
    r"(?P<family>[a-z]+)(?P<generation>\d+)(?P<options>[a-z-]*)"
    r"\.(nano|micro|small|medium|(\d{1,3})?x?large|metal(-\d+xl)?)"
)


def architecture(instance_type: str) -> Architecture:
    """Graviton families have a g after their generation; a1 is the exception."""
    match = INSTANCE_TYPE.fullmatch(instance_type)
    assert match is not None
    arm = match["options"].startswith("g") or match["family"] + match["generation"] == "a1"
    return Architecture.ARM if arm else Architecture.X86


def _instance_type(value: str) -> str:
    if not INSTANCE_TYPE.fullmatch(value):
        raise wrong("is not a valid instance type", "Use a type such as m7g.xlarge")
    return value


InstanceType = Annotated[str, AnyCase, AfterValidator(_instance_type)]

LabelName = Annotated[str, AfterValidator(own_name("amazonaws.com", "karpenter.sh"))]

MAX_TAINT_LENGTH = 63
"""EKS limits the whole key to 63 characters; Kubernetes allows a domain of 253 characters as well.
"""


def _taint_key(value: str) -> str:
    if len(value) > MAX_TAINT_LENGTH:
        raise wrong(
            f"is longer than the {MAX_TAINT_LENGTH} characters that EKS allows", "Use a shorter key"
        )
    return value


class TaintConfig(Taint):
    key: Annotated[LabelName, AfterValidator(_taint_key)] = Field(
        description="Key of the taint", examples=["example.com/dedicated"]
    )


class NodePoolConfig(Pool):
    instance_types: tuple[InstanceType, ...] = Field(
        min_length=1,
        max_length=20,
        description="Instance types of one architecture, in order of preference. Cannot change:"
        " add a pool with another name",
        examples=[["m7g.xlarge"]],
    )
    min_nodes: int = Field(3, ge=0, le=450, description="Minimum number of nodes")
    desired_nodes: int | None = Field(
        None,
        ge=0,
        le=450,
        description="Number of nodes; minNodes by default. Without the autoscaler, a lower number"
        " stops nodes without draining them",
    )
    max_nodes: int = Field(9, ge=1, le=450, description="Maximum number of nodes")
    max_unavailable_percent: int = Field(
        33, ge=1, le=100, description="Percentage of the nodes that an upgrade replaces at a time"
    )
    replacement: Replacement = Field(
        Replacement.SURGE,
        description="surge: an update starts new nodes before it drains old ones, up to"
        " maxUnavailablePercent more; inPlace: it drains old nodes first, for use"
        " when quota or addresses are scarce",
    )
    volume_gib: int = Field(
        100, ge=30, le=16384, description="Root volume size of a node in GiB, for images and logs"
    )
    zones: tuple[Annotated[str, AnyCase], ...] | None = Field(
        None, description="Zones of the pool; all zones of the network by default"
    )
    labels: dict[LabelName, LabelValue] = Field({}, description="Additional node labels")
    taints: tuple[TaintConfig, ...] = Field(
        (),
        description="Additional node taints, to reserve the pool for your own pods",
    )

    @property
    def wanted_nodes(self) -> int:
        return self.min_nodes if self.desired_nodes is None else self.desired_nodes

    @property
    def architecture(self) -> Architecture:
        return architecture(self.instance_types[0])


DEFAULT_POOLS = (
    NodePoolConfig.model_construct(
        name="system", purpose=PoolPurpose.SYSTEM, instance_types=("m6i.xlarge",)
    ),
    NodePoolConfig.model_construct(
        name="workload", purpose=PoolPurpose.WORKLOAD, instance_types=("m7g.2xlarge",)
    ),
)


def check_pools(config: AwsStackConfig) -> Iterator[Finding]:
    if config.is_onboarding:
        return
    pools = config.cluster.node_pools
    yield from pool_findings(pools)
    for index, pool in enumerate(pools):
        path = ("cluster", "nodePools", index)
        yield from _check_nodes(pool, path)
        yield from _check_pool(config, pool, path)


def _check_nodes(pool: NodePoolConfig, path: tuple[str | int, ...]) -> Iterator[Finding]:
    if (
        pool.min_nodes <= pool.max_nodes
        and not pool.min_nodes <= pool.wanted_nodes <= pool.max_nodes
    ):
        yield Finding(
            (*path, "desiredNodes"),
            "is not between minNodes and maxNodes",
            f"Use {pool.min_nodes} to {pool.max_nodes}",
            also=((*path, "minNodes"), (*path, "maxNodes")),
        )


def _check_pool(
    config: AwsStackConfig, pool: NodePoolConfig, path: tuple[str | int, ...]
) -> Iterator[Finding]:
    for position, instance_type in enumerate(pool.instance_types):
        if architecture(instance_type) is not pool.architecture:
            yield Finding(
                (*path, "instanceTypes", position),
                f"is an {architecture(instance_type).value} type, but the first type of the"
                f" pool is {pool.architecture.value}",
                f"Use only {pool.architecture.value} types, or a separate pool",
            )
    yield from zone_findings(pool.zones, config.network.zones, path)
