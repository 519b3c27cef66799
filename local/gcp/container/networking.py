"""The network that a cluster is in, and the addresses of its control plane."""

from __future__ import annotations

from clickhouse_byoc.local.gcp.call import Call
from clickhouse_byoc.local.gcp.compute.links import full_path
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import invalid


def subnetwork_of(call: Call, cluster: Document) -> tuple[str, Document]:
    """The path of the network, and the subnetwork; both must exist."""
    network = resource_path(call, cluster.get("network") or "default", "global/networks")
    if call.store.find(f"compute/{network}") is None:
        name = network.rpartition("/")[2]
        raise invalid(f'Project "{call.project}" has no network named "{name}".', "badRequest")
    region = region_of(call.location)
    default = network.rpartition("/")[2]
    path = resource_path(
        call, cluster.get("subnetwork") or default, f"regions/{region}/subnetworks"
    )
    found = call.store.find(f"compute/{path}")
    if found is None or not found.document["network"].endswith(network):
        raise invalid(f'Subnetwork "{path}" is not found in network "{network}".', "badRequest")
    if found.document["purpose"] != "PRIVATE":
        raise invalid(f'Subnetwork "{path}" has a purpose that GKE cannot use.', "badRequest")
    return network, found.document


def resource_path(call: Call, value: str, collection: str) -> str:
    """GKE takes names alone as well as paths."""
    return full_path(call, value if "/" in value else f"{collection}/{value}")


def region_of(location: str) -> str:
    return location[:-2] if location.count("-") == 2 else location


def endpoints(call: Call, cluster: Document, id_: str) -> Document:
    """The control plane's addresses: those of the local API server."""
    gke = call.cloud.settings.gke
    given = cluster.get("controlPlaneEndpointsConfig") or {}
    number = call.cloud.projects.number_of(call.project)
    dns = {"allowExternalTraffic": False, **(given.get("dnsEndpointConfig") or {})}
    dns["endpoint"] = gke.dns_endpoint or f"gke-{id_[-12:]}-{number}.{call.location}.gke.goog"
    former = cluster.get("privateClusterConfig") or {}
    ip = {
        "authorizedNetworksConfig": {"gcpPublicCidrsAccessEnabled": True},
        "enabled": True,
        "enablePublicEndpoint": not former.get("enablePrivateEndpoint", False),
        "globalAccess": False,
        **(given.get("ipEndpointsConfig") or {}),
    }
    if ip["enabled"]:
        ip |= {"privateEndpoint": gke.endpoint}
        if ip["enablePublicEndpoint"]:
            ip["publicEndpoint"] = gke.endpoint
    return {"dnsEndpointConfig": dns, "ipEndpointsConfig": ip}
