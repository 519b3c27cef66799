"""Changes of a cluster: one at a time, as GKE takes them."""

from __future__ import annotations

from clickhouse_byoc.local.gcp.call import Call, Handler
from clickhouse_byoc.local.gcp.container.clusters import POOLS, cluster_entry, with_fingerprints
from clickhouse_byoc.local.gcp.container.defaults import with_changes
from clickhouse_byoc.local.gcp.container.operations import begin, require_idle
from clickhouse_byoc.local.gcp.container.versions import numbers, resolve_version
from clickhouse_byoc.local.gcp.discovery import Document, service
from clickhouse_byoc.local.gcp.errors import ApiError, invalid

PLACES = {
    "desiredClusterAutoscaling": "autoscaling",
    "desiredDefaultEnablePrivateNodes": "networkConfig.defaultEnablePrivateNodes",
    "desiredGatewayApiConfig": "networkConfig.gatewayApiConfig",
    "desiredIntraNodeVisibilityConfig": "networkConfig.enableIntraNodeVisibility",
    "desiredK8sBetaApis": "enableK8sBetaApis",
    "desiredL4ilbSubsettingConfig": "networkConfig.enableL4ilbSubsetting",
    "desiredNodePoolAutoConfigKubeletConfig": "nodePoolAutoConfig.nodeKubeletConfig",
    "desiredNodePoolAutoConfigLinuxNodeConfig": "nodePoolAutoConfig.linuxNodeConfig",
    "desiredNodePoolAutoConfigNetworkTags": "nodePoolAutoConfig.networkTags",
    "desiredNodePoolAutoConfigResourceManagerTags": "nodePoolAutoConfig.resourceManagerTags",
    "desiredStackType": "ipAllocationPolicy.stackType",
}
"""Maps a desired value to the field that it sets, unless the cluster or its networkConfig has a
field of that name."""

SWITCHES = frozenset({"desiredIntraNodeVisibilityConfig", "desiredL4ilbSubsettingConfig"})
"""These desired values are messages with `enabled`, but their fields are plain booleans."""

TOGETHER = (
    frozenset(
        {
            *("desiredImageType", "desiredNodePoolAutoscaling", "desiredNodePoolId"),
            "desiredNodeVersion",
        }
    ),
    frozenset({"desiredLoggingService", "desiredMonitoringService"}),
)
"""Fields that one request may combine; any other field must come alone."""

OF_POOLS = {"desiredNodePoolAutoscaling": "autoscaling", "desiredNodeVersion": "version"}
"""These desired values apply to the cluster's node pools, or to the named one."""


def place_of(wish: str) -> str:
    if wish in PLACES:
        return PLACES[wish]
    name = wish.removeprefix("desired")
    name = name[0].lower() + name[1:]
    schemas = service("container").schemas
    if name in schemas["Cluster"]["properties"]:
        return name
    if name in schemas["NetworkConfig"]["properties"]:
        return f"networkConfig.{name}"
    raise ApiError(501, f"the local Google Cloud does not implement the update {wish}")


def update(call: Call) -> Document:
    entry = cluster_entry(call)
    wishes: Document = {k: v for k, v in (call.body.get("update") or {}).items() if k != "etag"}
    if not wishes:
        raise invalid("Must specify a field to update.", "badRequest")
    if len(wishes) > 1 and not any(wishes.keys() <= group for group in TOGETHER):
        raise invalid(f"Only one field can be updated at a time, not {sorted(wishes)}.")
    require_idle(call, call.resource)
    if "desiredMasterVersion" in wishes:
        return change(call, upgrade_master(entry.document, wishes["desiredMasterVersion"]))
    if wishes.keys() & OF_POOLS.keys():
        return change_pools(call, wishes)
    new = entry.document
    for wish, value in wishes.items():
        wanted = value.get("enabled", False) if wish in SWITCHES else value
        for name in reversed(place_of(wish).split(".")):
            wanted = {name: wanted}
        new = with_changes(new, wanted)
    return change(call, new)


def upgrade_master(cluster: Document, wanted: str) -> Document:
    version = resolve_version(wanted, cluster["releaseChannel"]["channel"])
    old, new = numbers(cluster["currentMasterVersion"]), numbers(version)
    if new < old:
        raise invalid(f"Master cannot be downgraded to {version}.", "badRequest")
    if new[1] > old[1] + 1:
        raise invalid(
            f"Master cannot be upgraded to {version}: cannot upgrade the master more than a minor"
            " version at a time.",
            "badRequest",
        )
    return {**cluster, "currentMasterVersion": version}


def change_pools(call: Call, wishes: Document) -> Document:
    cluster = cluster_entry(call)
    changed = {OF_POOLS[wish]: wishes[wish] for wish in wishes.keys() & OF_POOLS.keys()}
    if changed.get("version") == "-":
        changed["version"] = cluster.document["currentMasterVersion"]
    for pool in call.store.entries_of(POOLS, f"{cluster.name}/nodePools/"):
        if wishes.get("desiredNodePoolId", pool.document["name"]) == pool.document["name"]:
            pool.document = {**pool.document, **changed}
    version = changed.get("version", cluster.document["currentNodeVersion"])
    return change(call, {**cluster.document, "currentNodeVersion": version})


def change(call: Call, new: Document, kind: str = "UPDATE_CLUSTER") -> Document:
    cluster_entry(call).document = with_fingerprints(new)
    return begin(call, kind, call.resource)


def set_labels(call: Call) -> Document:
    cluster = cluster_entry(call).document
    if call.body.get("labelFingerprint") != cluster["labelFingerprint"]:
        raise ApiError(412, "Labels could not be set due to fingerprint mismatch.")
    return change(call, {**cluster, "resourceLabels": call.body.get("resourceLabels", {})})


def set_maintenance(call: Call) -> Document:
    cluster, wanted = cluster_entry(call).document, call.body["maintenancePolicy"]
    given = wanted.get("resourceVersion", cluster["maintenancePolicy"]["resourceVersion"])
    if given != cluster["maintenancePolicy"]["resourceVersion"]:
        raise ApiError(409, "Maintenance policy was changed concurrently.", status="ABORTED")
    return change(call, {**cluster, "maintenancePolicy": wanted}, "UPDATE_CLUSTER")


def set_network_policy(call: Call) -> Document:
    cluster = cluster_entry(call).document
    return change(call, {**cluster, "networkPolicy": call.body["networkPolicy"]})


HANDLERS: dict[str, Handler] = {
    "update": update,
    "setResourceLabels": set_labels,
    "setMaintenancePolicy": set_maintenance,
    "setNetworkPolicy": set_network_policy,
}
