"""Every method of GKE that the local Google Cloud answers."""

from __future__ import annotations

from clickhouse_byoc.local.gcp.call import Handler
from clickhouse_byoc.local.gcp.container import changes, clusters, groups, node_pools, operations
from clickhouse_byoc.local.gcp.container.versions import server_config

HANDLERS: dict[str, Handler] = {
    "compute.instanceGroupManagers.get": groups.get,
    "compute.instanceGroupManagers.list": groups.list_groups,
    "container.projects.locations.getServerConfig": server_config,
    "container.projects.locations.operations.get": operations.get,
    "container.projects.locations.operations.list": operations.list_operations,
    f"{clusters.CLUSTERS}.create": clusters.create,
    f"{clusters.CLUSTERS}.get": clusters.get,
    f"{clusters.CLUSTERS}.list": clusters.list_clusters,
    f"{clusters.CLUSTERS}.delete": clusters.delete,
    **{f"{clusters.CLUSTERS}.{verb}": handler for verb, handler in changes.HANDLERS.items()},
    **{f"{clusters.POOLS}.{verb}": handler for verb, handler in node_pools.HANDLERS.items()},
}
