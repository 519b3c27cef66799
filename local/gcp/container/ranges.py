"""Address ranges of pods and Services. They belong to the subnetwork, and GKE adds them itself if
the request names none."""

from __future__ import annotations

import hashlib
from ipaddress import IPv4Network
from typing import Any

from clickhouse_byoc.local.gcp.call import Call
from clickhouse_byoc.local.gcp.compute.links import path_of
from clickhouse_byoc.local.gcp.compute.subnetworks import SUBNETWORKS, ranges_of, subnetworks_of
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import invalid

MANAGED_SERVICES = "34.118.224.0/20"
"""Google's own range, which a cluster gets unless told otherwise."""

PRIVATE = IPv4Network("10.0.0.0/8")
PODS_PREFIX = 14
KINDS = {"cluster": "pods", "services": "services"}


def allocation(call: Call, cluster: Document, subnetwork: Document) -> Document:
    policy: Document = dict(cluster.get("ipAllocationPolicy") or {})
    ranges = {r["rangeName"]: r["ipCidrRange"] for r in subnetwork.get("secondaryIpRanges") or ()}
    found: dict[str, Any] = {"podCidrOverprovisionConfig": {}, "stackType": "IPV4", **policy}
    for what, kind in KINDS.items():
        name, block = policy.get(f"{what}SecondaryRangeName"), policy.get(f"{what}Ipv4CidrBlock")
        if name and name not in ranges:
            raise invalid(
                f'The secondary range "{name}" for {kind} is not found in subnetwork'
                f' "{subnetwork["name"]}".',
                "badRequest",
            )
        if name and block:
            raise invalid(
                f"Only one of {what}_secondary_range_name and {what}_ipv4_cidr_block can be set.",
                "badRequest",
            )
        if name:
            cidr = ranges[name]
        elif what == "services" and not block:
            cidr = MANAGED_SERVICES
        else:
            cidr = free_range(call, subnetwork, block or f"/{PODS_PREFIX}", found)
            found[f"{what}SecondaryRangeName"] = own_name(cluster["name"], kind)
        found |= {f"{what}Ipv4Cidr": cidr, f"{what}Ipv4CidrBlock": cidr}
    return found | {"useIpAliases": True}


def own_name(cluster: str, kind: str) -> str:
    return f"gke-{cluster}-{kind}-{hashlib.sha256(cluster.encode()).hexdigest()[:8]}"


def free_range(call: Call, subnetwork: Document, wanted: str, found: Document) -> str:
    """The range, or the first free one of its size."""
    held = [
        cidr
        for entry in subnetworks_of(call.store, path_of(subnetwork["network"]))
        for cidr in ranges_of(entry.document)
    ]
    if "clusterIpv4Cidr" in found:
        held.append(IPv4Network(found["clusterIpv4Cidr"]))
    given = not wanted.startswith("/")
    candidates = (
        [IPv4Network(wanted)] if given else PRIVATE.subnets(new_prefix=int(wanted.strip("/")))
    )
    for cidr in candidates:
        if not any(cidr.overlaps(other) for other in held):
            return str(cidr)
    raise invalid(f'The network has no free range "{wanted}".', "badRequest")


def own_ranges(cluster: Document) -> list[Document]:
    """Returns the ranges that GKE created for the cluster."""
    policy = cluster["ipAllocationPolicy"]
    return [
        {"ipCidrRange": policy[f"{what}Ipv4Cidr"], "rangeName": own_name(cluster["name"], kind)}
        for what, kind in KINDS.items()
        if policy.get(f"{what}SecondaryRangeName") == own_name(cluster["name"], kind)
    ]


def put_ranges(call: Call, cluster: Document, *, present: bool) -> None:
    """Add them to the subnetwork, or take them out."""
    own = own_ranges(cluster)
    entry = call.store.find(f"compute/{cluster['networkConfig']['subnetwork']}")
    if not own or entry is None:
        return
    names = {each["rangeName"] for each in own}
    held = entry.document.get("secondaryIpRanges") or []
    kept = [each for each in held if each["rangeName"] not in names]
    entry.document["secondaryIpRanges"] = [*kept, *(own if present else ())]
    SUBNETWORKS.mark(entry.document)
