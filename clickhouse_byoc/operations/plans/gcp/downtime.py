"""Google Cloud resources whose deletion or update interrupts something."""

from __future__ import annotations

from clickhouse_byoc.operations.plans.risks.tables import POOL_STOPS, Interruption, changes, falls

STOPS = {
    "gcp:container/cluster:Cluster": "everything in the cluster stops",
    "gcp:container/nodePool:NodePool": POOL_STOPS,
    "gcp:compute/network:Network": "the whole network is deleted",
    "gcp:compute/subnetwork:Subnetwork": "everything with an address in it stops",
    "gcp:compute/routerNat:RouterNat": "connections to the internet break",
    "gcp:compute/address:Address": (
        "the address changes; other parties may have it in an allowlist"
    ),
    "gcp:compute/router:Router": "connections to the internet break",
    "gcp:compute/networkPeering:NetworkPeering": "the peered network is disconnected",
    "gcp:compute/serviceAttachment:ServiceAttachment": (
        "other projects lose their private connection"
    ),
    "gcp:dns/recordSet:RecordSet": "its name no longer resolves",
    "gcp:serviceaccount/account:Account": "the service account is unavailable",
    "gcp:iam/workloadIdentityPool:WorkloadIdentityPool": "signing in through it fails",
    "gcp:iam/workloadIdentityPoolProvider:WorkloadIdentityPoolProvider": (
        "signing in through it fails"
    ),
}
INTERRUPTIONS = (
    Interruption(
        type="gcp:container/cluster:Cluster",
        path="minMasterVersion",
        felt=changes,
        says="the lowest Kubernetes version changes from {old} to {new}; upgrades are final",
    ),
    Interruption(
        type="gcp:container/nodePool:NodePool",
        path="nodeConfig.machineType",
        felt=changes,
        says="the machine type changes from {old} to {new}: every node is drained and replaced",
    ),
    Interruption(
        type="gcp:container/nodePool:NodePool",
        path="nodeLocations",
        felt=lambda old, new: isinstance(new, list) and not set(old or ()) <= set(new),
        says="it leaves a zone: its nodes there are deleted, and volumes cannot follow their pods",
    ),
    Interruption(
        type="gcp:container/nodePool:NodePool",
        path="autoscaling.totalMaxNodeCount",
        felt=falls,
        says="its maximum drops from {old} to {new} nodes: pods on removed nodes move",
    ),
)
