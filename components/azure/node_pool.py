"""An agent pool of AKS: one scale set whose nodes have no public address."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

import pulumi

from clickhouse_byoc.components.kubernetes.names import POOL_LABEL, Pool

DRAIN_TIMEOUT_MINUTES = 150
"""The limit applies to each node. It is enough for two replicas of a service in turn, whose queries
have an hour to finish. When the time is up, the upgrade stops."""
TIMEOUTS = pulumi.CustomTimeouts(create="3h", update="24h", delete="24h")
"""Pools are created in turn. By default, the provider gives up an update or a deletion before one
node has used its drain timeout."""


@dataclass(frozen=True, kw_only=True)
class NodePool:
    name: str
    purpose: Pool
    vm_size: str
    zones: tuple[str, ...]
    min_nodes: int
    max_nodes: int
    volume_gib: int
    max_pods: int
    max_surge: int = 1
    labels: Mapping[str, str] = field(default_factory=dict)
    taints: tuple[str, ...] = ()
    """The owner's taints, as key=value:Effect."""

    @property
    def all_taints(self) -> list[str]:
        """Only ClickHouse runs on workload nodes. AKS adds no taint, not even to Arm nodes."""
        ours = [] if self.purpose is Pool.SYSTEM else [f"{POOL_LABEL}={self.purpose}:NoSchedule"]
        return [*ours, *self.taints]


def pool_settings(
    pool: NodePool, subnet: pulumi.Input[str], version: pulumi.Input[str], tags: Mapping[str, str]
) -> dict[str, Any]:
    """Returns the settings that the cluster's default pool and the others share.

    There is no temporary_name_for_rotation: with it, the provider applies a new size by deleting
    the nodes without draining them. Ephemeral OS disks would not follow a key's rotation.
    """
    return {
        "name": pool.name,
        "vm_size": pool.vm_size,
        "zones": list(pool.zones),
        "vnet_subnet_id": subnet,
        "orchestrator_version": version,
        "auto_scaling_enabled": True,
        "min_count": pool.min_nodes,
        "max_count": pool.max_nodes,
        "max_pods": pool.max_pods,
        "os_disk_type": "Managed",
        "os_disk_size_gb": pool.volume_gib,
        "node_labels": {**pool.labels, POOL_LABEL: pool.purpose.value},
        "upgrade_settings": {
            "max_surge": str(pool.max_surge),
            "drain_timeout_in_minutes": DRAIN_TIMEOUT_MINUTES,
        },
        "tags": tags,
    }
