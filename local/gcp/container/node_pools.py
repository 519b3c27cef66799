"""GKE node pools: each change of one is an operation of its own."""

from __future__ import annotations

from clickhouse_byoc.local.gcp.call import Call, Handler
from clickhouse_byoc.local.gcp.container.clusters import POOLS, cluster_entry, status
from clickhouse_byoc.local.gcp.container.groups import make_groups, remove_groups
from clickhouse_byoc.local.gcp.container.nodes import node_pool, require_zones
from clickhouse_byoc.local.gcp.container.operations import begin, require_idle, response_path
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import ApiError, invalid
from clickhouse_byoc.local.gcp.store import Entry, merge_patch

OF_POOL = frozenset({"locations", "maintenancePolicy", "nodeDrainConfig", "queuedProvisioning"})
RENAMED_FIELDS = {
    "nodeNetworkConfig": "networkConfig",
    "nodeVersion": "version",
    "upgradeSettings": "upgradeSettings",
}
WRAPPED_FIELDS = {
    "labels": "labels",
    "resourceLabels": "labels",
    "tags": "tags",
    "taints": "taints",
}
"""Request fields that wrap their value in a message, under the given name."""


def pool_entry(call: Call) -> Entry:
    found = call.entry()
    if found is None:
        cluster_entry(call)
        raise ApiError(404, f'nodePool "{call.resource}" not found')
    return found


def create(call: Call) -> Document:
    cluster = cluster_entry(call)
    given: Document = call.body["nodePool"]
    path = f"{call.match.path}/{given.get('name')}"
    if call.entry(path):
        raise ApiError(409, f"Already exists: {response_path(path)}.")
    require_idle(call, cluster.name.partition("/")[2])
    pool = node_pool(call, cluster.document, path, given)
    call.store.add(f"container/{path}", POOLS, pool, call.done_at())
    make_groups(call, pool, pool["initialNodeCount"])
    return begin(call, "CREATE_NODE_POOL", path)


def get(call: Call) -> Document:
    entry = pool_entry(call)
    return entry.document | {"status": status(call, entry)}


def list_pools(call: Call) -> Document:
    cluster = cluster_entry(call)
    pools = call.store.entries_of(POOLS, f"{cluster.name}/nodePools/")
    return {"nodePools": [pool.document | {"status": status(call, pool)} for pool in pools]}


def delete(call: Call) -> Document:
    entry = pool_entry(call)
    require_idle(call, "/".join(call.resource.split("/")[:6]))
    remove_groups(call, entry.document)
    call.store.remove(entry.name, call.done_at())
    return begin(call, "DELETE_NODE_POOL", call.resource)


def update(call: Call) -> Document:
    pool, config = pool_entry(call).document, {}
    new = dict(pool)
    ignored = {"clusterId", "etag", "name", "nodePoolId", "projectId", "zone"}
    for name, value in call.body.items():
        if name in ignored:
            continue
        if name in OF_POOL or name in RENAMED_FIELDS:
            field = RENAMED_FIELDS.get(name, name)
            held = pool.get(field)
            new[field] = merge_patch(held, value) if isinstance(held, dict) else value
        else:
            config[name] = value.get(WRAPPED_FIELDS[name]) if name in WRAPPED_FIELDS else value
    require_zones(call, new["locations"])
    if "diskSizeGb" in config:
        config["diskSizeGb"] = int(config["diskSizeGb"])
    new["config"] = {**pool["config"], **config}
    return change(call, new)


def change(call: Call, new: Document, kind: str = "UPDATE_NODE_POOL") -> Document:
    require_idle(call, "/".join(call.resource.split("/")[:6]))
    pool_entry(call).document = new
    return begin(call, kind, call.resource)


def set_size(call: Call) -> Document:
    pool = pool_entry(call).document
    make_groups(call, pool, call.body["nodeCount"])
    return change(call, pool, "SET_NODE_POOL_SIZE")


def set_autoscaling(call: Call) -> Document:
    wanted: Document = call.body["autoscaling"]
    if wanted.get("enabled"):
        lowest, highest = wanted.get("minNodeCount", 0), wanted.get("maxNodeCount", 0)
        total = wanted.get("totalMaxNodeCount", 0)
        if (not highest and not total) or (highest and lowest > highest):
            raise invalid(f"Invalid autoscaling limits: {lowest} to {highest}.", "badRequest")
    return change(call, {**pool_entry(call).document, "autoscaling": wanted})


def set_management(call: Call) -> Document:
    wanted = call.body["management"]
    return change(call, {**pool_entry(call).document, "management": wanted})


HANDLERS: dict[str, Handler] = {
    "create": create,
    "get": get,
    "list": list_pools,
    "delete": delete,
    "update": update,
    "setSize": set_size,
    "setAutoscaling": set_autoscaling,
    "setManagement": set_management,
}
