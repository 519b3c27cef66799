"""What GKE fills into a node pool."""

from __future__ import annotations

import hashlib

from clickhouse_byoc.local.gcp.call import Call
from clickhouse_byoc.local.gcp.compute.links import link
from clickhouse_byoc.local.gcp.compute.regions import zones_of
from clickhouse_byoc.local.gcp.container.networking import region_of
from clickhouse_byoc.local.gcp.container.operations import ROOT
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import invalid
from clickhouse_byoc.local.gcp.kms.use import require_usable

SCOPES = tuple(
    f"https://www.googleapis.com/auth/{scope}"
    for scope in (
        *("devstorage.read_only", "logging.write", "monitoring", "service.management.readonly"),
        *("servicecontrol", "trace.append"),
    )
)
POD_RANGES = {8: 28, 16: 27, 32: 26, 64: 25, 128: 24, 256: 23}
"""Prefix of a node's range by its highest number of pods."""


def node_config(given: Document) -> Document:
    disk = {"diskType": "pd-balanced", "sizeGb": "100", **(given.get("bootDisk") or {})}
    disk["diskType"] = given.get("diskType", disk["diskType"])
    disk["sizeGb"] = str(given.get("diskSizeGb", disk["sizeGb"]))
    return {
        "effectiveCgroupMode": "EFFECTIVE_CGROUP_MODE_V2",
        "imageType": "COS_CONTAINERD",
        "machineType": "e2-medium",
        "oauthScopes": list(SCOPES),
        "serviceAccount": "default",
        "windowsNodeConfig": {},
        **given,
        "bootDisk": disk,
        "diskSizeGb": int(disk["sizeGb"]),
        "diskType": disk["diskType"],
        "kubeletConfig": {
            "insecureKubeletReadonlyPortEnabled": False,
            "maxParallelImagePulls": 2,
            **(given.get("kubeletConfig") or {}),
        },
        "metadata": {"disable-legacy-endpoints": "true", **(given.get("metadata") or {})},
        "resourceLabels": {
            "goog-gke-node-pool-provisioning-model": "spot" if given.get("spot") else "on-demand",
            **(given.get("resourceLabels") or {}),
        },
        "shieldedInstanceConfig": {
            "enableIntegrityMonitoring": True,
            **(given.get("shieldedInstanceConfig") or {}),
        },
    }


def node_pool(call: Call, cluster: Document, path: str, given: Document) -> Document:
    """A new pool of a cluster as GKE describes it, with what the request left out."""
    if not given.get("name"):
        raise invalid("Node pool name must be specified.", "badRequest")
    require_config(call, cluster, given.get("config") or {})
    locations = given.get("locations") or cluster["locations"]
    require_zones(call, locations)
    default_pods = cluster["defaultMaxPodsConstraint"]["maxPodsPerNode"]
    pods = int((given.get("maxPodsConstraint") or {}).get("maxPodsPerNode", default_pods))
    if not 8 <= pods <= 256:
        raise invalid(f"Max pods per node must be between 8 and 256, not {pods}.", "badRequest")
    policy = cluster["ipAllocationPolicy"]
    digest = hashlib.sha256(path.encode()).hexdigest()[:8]
    group = f"gke-{cluster['name'][:21]}-{given['name'][:15]}-{digest}"
    return {
        "initialNodeCount": 0,
        "version": cluster["currentMasterVersion"],
        **given,
        "config": node_config(given.get("config") or {}),
        "instanceGroupUrls": [
            link(f"projects/{call.project}/zones/{zone}/instanceGroupManagers/{group}-grp")
            for zone in locations
        ],
        "locations": list(locations),
        "management": {"autoRepair": True, "autoUpgrade": True, **(given.get("management") or {})},
        "maxPodsConstraint": {"maxPodsPerNode": str(pods)},
        "networkConfig": {
            "enablePrivateNodes": cluster["networkConfig"].get("defaultEnablePrivateNodes", False),
            "podIpv4CidrBlock": policy["clusterIpv4CidrBlock"],
            "podRange": policy.get("clusterSecondaryRangeName", f"gke-{cluster['name']}-pods"),
            "subnetwork": cluster["networkConfig"]["subnetwork"],
            **(given.get("networkConfig") or {}),
        },
        "podIpv4CidrSize": next(size for most, size in POD_RANGES.items() if 2 * pods <= 2 * most),
        "selfLink": ROOT + path,
        "upgradeSettings": {"maxSurge": 1, "strategy": "SURGE", **upgrade(given)},
    }


def upgrade(given: Document) -> Document:
    settings: Document = given.get("upgradeSettings") or {}
    if settings.get("strategy", "SURGE") != "SURGE":
        return {"maxSurge": None, **settings}
    if settings and not settings.get("maxSurge", 1) and not settings.get("maxUnavailable"):
        raise invalid(
            "At least one of max_surge and max_unavailable must be above 0.", "badRequest"
        )
    return settings


def require_config(call: Call, cluster: Document, config: Document) -> None:
    mode = (config.get("workloadMetadataConfig") or {}).get("mode")
    if mode == "GKE_METADATA" and not cluster.get("workloadIdentityConfig", {}).get("workloadPool"):
        raise invalid(
            "GKE_METADATA needs Workload Identity, which is not enabled on the cluster.",
            "badRequest",
        )
    if key := config.get("bootDiskKmsKey"):
        require_usable(call, key, "compute", region_of(call.location))
    account = config.get("serviceAccount", "default")
    if account != "default" and not call.store.find(
        f"iam/projects/{account.partition('@')[2].partition('.')[0]}/serviceAccounts/{account}"
    ):
        raise invalid(f'Service account "{account}" does not exist.', "badRequest")


def require_zones(call: Call, locations: list[str]) -> None:
    region = region_of(call.location)
    if wrong := [zone for zone in locations if zone not in zones_of(region)]:
        raise invalid(f"Locations {wrong} are not zones of region {region}.", "badRequest")
