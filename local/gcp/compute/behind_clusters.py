"""What GKE makes for volumes and Services of a cluster."""

from __future__ import annotations

from clickhouse_byoc.local.gcp.compute.kind import Kind

DISKS = Kind(collection="compute.disks", noun="disk", defaults={"status": "READY"}, labelled=True)
ENDPOINT_GROUPS = Kind(
    collection="compute.networkEndpointGroups",
    noun="networkEndpointGroup",
    defaults={"networkEndpointType": "GCE_VM_IP_PORT", "size": 0},
)
