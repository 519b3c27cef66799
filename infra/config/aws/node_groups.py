"""Limits of the EKS node groups that the pools become."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from clickhouse_byoc.components.aws.zonal_groups import group_name, zonal_groups
from clickhouse_byoc.infra.config.node_autoscaler import NodeAutoscaler
from clickhouse_byoc.infra.config.section import Finding
from clickhouse_byoc.permissions.aws.names import Scope

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.stack import AwsStackConfig

MAX_GROUP_NAME_LENGTH = 63


def check_node_groups(config: AwsStackConfig) -> Iterator[Finding]:
    """A pool becomes one node group, or one per zone with an autoscaler."""
    if config.is_onboarding:
        return
    scaled = config.cluster.autoscaling is not NodeAutoscaler.NONE
    cluster = Scope(name=config.name, region=config.region, account=config.account).cluster_name
    for index, pool in enumerate(config.cluster.node_pools):
        path = ("cluster", "nodePools", index)
        zones = pool.zones or config.network.zones
        if scaled and pool.max_nodes < len(zones):
            yield Finding(
                (*path, "maxNodes"),
                f"is less than the number of its zones, {len(zones)}, but the autoscaler"
                " needs a node group in each zone",
                f"Use {len(zones)} or more, or fewer zones",
                also=(("cluster", "autoscaling"), (*path, "zones"), ("network", "zones")),
            )
        keys = zonal_groups(zones, config.region) if scaled else {"": zones}
        longest = max((group_name(cluster, pool.name, key) for key in keys), key=len)
        if len(longest) > MAX_GROUP_NAME_LENGTH:
            yield Finding(
                (*path, "name"),
                f"results in the node group name {longest}, which exceeds the"
                f" {MAX_GROUP_NAME_LENGTH} characters that EKS allows",
                f"Use a name that is shorter by {len(longest) - MAX_GROUP_NAME_LENGTH}",
                also=(("name",),),
            )
