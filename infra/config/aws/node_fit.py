"""Checks that replicas fit on the nodes; one that is too large would never start."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import TYPE_CHECKING, NamedTuple

from clickhouse_byoc.infra.config.aws.node_pools import INSTANCE_TYPE, PoolPurpose
from clickhouse_byoc.infra.config.node_room import (
    NODE_PODS_CPUS,
    RESERVED_CPU,
    Room,
    largest_room,
    replica_gib,
    reserved,
)
from clickhouse_byoc.infra.config.replica_fit import replica_findings
from clickhouse_byoc.infra.config.section import Finding

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.stack import AwsStackConfig

GIB_PER_CPU = {"c": 2, "m": 4, "r": 8}
CPUS = {"medium": 1, "large": 2, "xlarge": 4}
MAX_PODS = ((2, 29), (8, 58), (48, 234), (float("inf"), 737))
"""By the number of CPUs. EKS reserves 255 MiB, and 11 MiB for each pod that could get an address:
https://github.com/awslabs/amazon-eks-ami/blob/main/nodeadm/internal/kubelet/config.go"""
SYSTEM_SHARE = 0.075
"""The kubelet never sees this share of the memory. This is Karpenter's cautious estimate."""
EVICTION_MIB = 100
NODE_PODS_MIB = 512
"""The volume driver, our log agent, and the containers beside a server."""


class Shape(NamedTuple):
    cpus: int
    gib: int

    @property
    def room(self) -> Room:
        pods = next(count for cpus, count in MAX_PODS if self.cpus <= cpus)
        kept_gib = (255 + 11 * pods + EVICTION_MIB + NODE_PODS_MIB) / 1024
        free_cpus = self.cpus - reserved(self.cpus, RESERVED_CPU) - NODE_PODS_CPUS
        return Room(
            fits=replica_gib(free_cpus, self.gib * (1 - SYSTEM_SHARE) - kept_gib),
            accepted=replica_gib(self.cpus - 1, self.gib - 1),
        )


def shape(instance_type: str) -> Shape | None:
    """CPUs and memory of instance families with a fixed ratio; None for others."""
    match = INSTANCE_TYPE.fullmatch(instance_type)
    family, size = (match["family"], instance_type.rpartition(".")[2]) if match else ("", "")
    multiple = re.fullmatch(r"(\d+)xlarge", size)
    cpus = int(multiple[1]) * CPUS["xlarge"] if multiple else CPUS.get(size)
    if cpus is None or family not in GIB_PER_CPU:
        return None
    return Shape(cpus=cpus, gib=cpus * GIB_PER_CPU[family])


def workload_room(config: AwsStackConfig) -> Room | None:
    """Returns None if the size of an instance type in a workload pool is unknown."""
    shapes = [
        shape(instance_type)
        for pool in config.cluster.node_pools
        if pool.purpose is PoolPurpose.WORKLOAD
        for instance_type in pool.instance_types
    ]
    known = [found.room for found in shapes if found is not None]
    return largest_room(known) if known and len(known) == len(shapes) else None


def check_node_fit(config: AwsStackConfig) -> Iterator[Finding]:
    if room := workload_room(config):
        yield from replica_findings(config, room, "instance types")
