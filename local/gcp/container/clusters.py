"""GKE clusters: creation, reading and deletion."""

from __future__ import annotations

import re

from clickhouse_byoc.local.gcp.call import Call
from clickhouse_byoc.local.gcp.compute.regions import zones_of
from clickhouse_byoc.local.gcp.container.defaults import with_defaults
from clickhouse_byoc.local.gcp.container.groups import make_groups, nodes_of, remove_groups
from clickhouse_byoc.local.gcp.container.networking import endpoints, region_of, subnetwork_of
from clickhouse_byoc.local.gcp.container.nodes import node_config, node_pool, require_zones
from clickhouse_byoc.local.gcp.container.operations import ROOT, begin, require_idle, response_path
from clickhouse_byoc.local.gcp.container.ranges import allocation, put_ranges
from clickhouse_byoc.local.gcp.container.versions import resolve_version
from clickhouse_byoc.local.gcp.discovery import Document, service
from clickhouse_byoc.local.gcp.errors import ApiError, invalid
from clickhouse_byoc.local.gcp.iam.workload_identity import add_cluster_pool
from clickhouse_byoc.local.gcp.kms.use import require_usable
from clickhouse_byoc.local.gcp.store import Entry, fingerprint

CLUSTERS = "container.projects.locations.clusters"
POOLS = f"{CLUSTERS}.nodePools"
NAME = re.compile(r"[a-z]([a-z0-9-]{0,38}[a-z0-9])?")


def create(call: Call) -> Document:
    given: Document = call.body.get("cluster") or {}
    name = given.get("name", "")
    if not NAME.fullmatch(name):
        text = "must start with a letter and have at most 40 lowercase letters, digits and hyphens"
        raise invalid(f'Invalid value for field "cluster.name": "{name}": {text}.', "badRequest")
    path = f"{call.match.path}/{name}"
    if call.entry(path):
        raise ApiError(409, f"Already exists: {response_path(path)}.")
    if region_of(call.location) not in service("compute").regions:
        raise invalid(f'Location "{call.location}" does not exist.', "badRequest")
    pools = given.get("nodePools") or []
    if pools and (given.get("initialNodeCount") or given.get("nodeConfig")):
        text = "Cluster.node_pools cannot be set with initial_node_count or node_config."
        raise invalid(text, "badRequest")
    if not pools and not (given.get("autopilot") or {}).get("enabled"):
        if not given.get("initialNodeCount"):
            raise invalid("Cluster.initial_node_count must be greater than zero.", "badRequest")
        first = {"name": "default-pool", "initialNodeCount": given["initialNodeCount"]}
        pools = [first | {"config": given.get("nodeConfig") or {}}]
    cluster = cluster_document(call, path, given)
    if (given.get("workloadIdentityConfig") or {}).get("workloadPool"):
        add_cluster_pool(call.store, call.project)
    made = {
        f"{path}/nodePools/{pool.get('name')}": node_pool(
            call, cluster, f"{path}/nodePools/{pool.get('name')}", pool
        )
        for pool in pools
    }
    call.store.add(f"container/{path}", CLUSTERS, cluster, call.done_at())
    put_ranges(call, cluster, present=True)
    for pool_path, pool in made.items():
        call.store.add(f"container/{pool_path}", POOLS, pool, call.done_at())
        make_groups(call, pool, pool["initialNodeCount"])
    return begin(call, "CREATE_CLUSTER", path)


def cluster_document(call: Call, path: str, given: Document) -> Document:
    """The cluster as GKE answers it, with what the request left out."""
    id_ = call.store.new_id()
    network, subnetwork = subnetwork_of(call, given)
    policy = allocation(call, given, subnetwork)
    channel = (given.get("releaseChannel") or {}).get("channel", "REGULAR")
    version = resolve_version(given.get("initialClusterVersion"), channel)
    access = endpoints(call, given, id_)
    ip, private = access["ipEndpointsConfig"], given.get("privateClusterConfig") or {}
    locations = given.get("locations") or default_locations(call.location)
    require_zones(call, locations)
    identity = given.get("workloadIdentityConfig") or {}
    if identity.get("workloadPool", f"{call.project}.svc.id.goog") != f"{call.project}.svc.id.goog":
        raise invalid(
            f"Workload pool must be {call.project}.svc.id.goog, not {identity['workloadPool']}.",
            "badRequest",
        )
    key = (given.get("databaseEncryption") or {}).get("keyName")
    if key:
        require_usable(call, key, "container", region_of(call.location))
    cluster = {
        **with_defaults(given),
        "releaseChannel": {"channel": channel},
        "clusterIpv4Cidr": policy["clusterIpv4CidrBlock"],
        "controlPlaneEndpointsConfig": access,
        "createTime": call.store.now(),
        "currentMasterVersion": version,
        "currentNodeVersion": version,
        "endpoint": ip.get("publicEndpoint", ip.get("privateEndpoint", "")),
        "id": id_,
        "initialClusterVersion": version,
        "ipAllocationPolicy": policy,
        "location": call.location,
        "locations": list(locations),
        "masterAuth": {
            "clientCertificateConfig": {},
            "clusterCaCertificate": call.cloud.settings.gke.certificate_authority,
        },
        "network": network.rpartition("/")[2],
        "networkConfig": {
            "serviceExternalIpsConfig": {},
            **(given.get("networkConfig") or {}),
            "defaultEnablePrivateNodes": private_nodes(given),
            "network": network,
            "subnetwork": subnetwork["selfLink"].partition("/v1/")[2],
        },
        "nodeConfig": node_config(given.get("nodeConfig") or {}),
        "privateClusterConfig": {
            **private,
            "enablePrivateNodes": private_nodes(given),
            **{name: ip[name] for name in ("privateEndpoint", "publicEndpoint") if name in ip},
        },
        "selfLink": ROOT + response_path(path),
        "servicesIpv4Cidr": policy["servicesIpv4CidrBlock"],
        "subnetwork": subnetwork["name"],
    }
    if call.location.count("-") == 2:
        cluster["zone"] = call.location
    return with_fingerprints(cluster)


def private_nodes(given: Document) -> bool:
    """Falls back to an older field with the same meaning."""
    config = given.get("networkConfig") or {}
    former = given.get("privateClusterConfig") or {}
    return bool(config.get("defaultEnablePrivateNodes", former.get("enablePrivateNodes", False)))


def default_locations(location: str) -> list[str]:
    return [location] if location.count("-") == 2 else zones_of(location)[:3]


def with_fingerprints(cluster: Document) -> Document:
    """Updates the fingerprints, and the current state that follows from the desired state."""
    encryption = cluster["databaseEncryption"]
    cluster["databaseEncryption"] = encryption | {
        "currentState": f"CURRENT_STATE_{encryption['state']}"
    }
    policy = {k: v for k, v in cluster["maintenancePolicy"].items() if k != "resourceVersion"}
    version = fingerprint(policy).encode().hex()[:8]
    cluster["maintenancePolicy"] = policy | {"resourceVersion": version}
    cluster["labelFingerprint"] = fingerprint(cluster.get("resourceLabels") or {})
    cluster["etag"] = fingerprint(cluster)
    return cluster


def cluster_entry(call: Call, path: str = "") -> Entry:
    """The cluster of a path, or the one that the URL names or is below."""
    path = path or "/".join(call.match.path.split("/")[:6])
    found = call.entry(path)
    if found is None:
        raise ApiError(404, f"Not found: {response_path(path)}.")
    return found


def status(call: Call, entry: Entry) -> str:
    if entry.gone_at is not None:
        return "STOPPING"
    return "PROVISIONING" if entry.ready_at > call.store.clock() else "RUNNING"


def with_status(call: Call, entry: Entry) -> Document:
    pools = [
        pool.document | {"status": status(call, pool)}
        for pool in call.store.entries_of(POOLS, f"{entry.name}/nodePools/")
    ]
    return {
        **entry.document,
        "currentNodeCount": sum(nodes_of(call, pool) for pool in pools),
        "instanceGroupUrls": [url for pool in pools for url in pool["instanceGroupUrls"]],
        "nodePools": pools,
        "status": status(call, entry),
    }


def get(call: Call) -> Document:
    return with_status(call, cluster_entry(call))


def list_clusters(call: Call) -> Document:
    below = "" if call.location == "-" else f"container/{call.match.path}/"
    found = call.store.entries_of(CLUSTERS, below or f"container/projects/{call.project}/")
    return {"clusters": [with_status(call, entry) for entry in found]}


def delete(call: Call) -> Document:
    entry = cluster_entry(call)
    require_idle(call, call.resource)
    for pool in list(call.store.entries_of(POOLS, f"{entry.name}/nodePools/")):
        remove_groups(call, pool.document)
        call.store.remove(pool.name, call.done_at())
    put_ranges(call, entry.document, present=False)
    call.store.remove(entry.name, call.done_at())
    return begin(call, "DELETE_CLUSTER", call.resource)
