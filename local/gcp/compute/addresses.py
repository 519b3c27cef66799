"""Reserved addresses: external ones, and internal ones out of a subnetwork or a network."""

from __future__ import annotations

from ipaddress import IPv4Address, IPv4Network

from clickhouse_byoc.local.gcp.call import Call
from clickhouse_byoc.local.gcp.compute.kind import Kind
from clickhouse_byoc.local.gcp.compute.links import path_of
from clickhouse_byoc.local.gcp.compute.subnetworks import ranges_of, subnetworks_of
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import invalid

EXTERNAL = IPv4Network("198.51.100.0/24")
"""Addresses for documentation: they lead nowhere."""
PRIVATE = IPv4Network("10.0.0.0/8")
COLLECTIONS = ("compute.addresses", "compute.globalAddresses")


def used_addresses(call: Call) -> set[str]:
    found = (entry.document for name in COLLECTIONS for entry in call.store.entries_of(name))
    return {document["address"] for document in found}


def first_free(call: Call, cidr: IPv4Network, skipped: int) -> str:
    held = used_addresses(call)
    for address in list(cidr.hosts())[skipped:]:
        if str(address) not in held:
            return str(address)
    raise invalid(f"IP space of '{cidr}' is exhausted.", "IP_SPACE_EXHAUSTED")


def fill(call: Call, new: Document, old: Document) -> None:
    if old:
        return
    new.update({"addressType": new.get("addressType", "EXTERNAL"), "status": "RESERVED"})
    new.setdefault("description", "")
    if new["addressType"] == "EXTERNAL":
        for field in ("network", "subnetwork", "purpose"):
            if new.get(field):
                raise invalid(
                    f"Invalid value for field 'resource.{field}': '{new[field]}'. External"
                    " addresses have none."
                )
        new["address"] = new.get("address") or first_free(call, EXTERNAL, 0)
        new.setdefault("networkTier", "PREMIUM")
    elif "region" in new:
        fill_regional(call, new)
    else:
        fill_global(call, new)


def fill_regional(call: Call, new: Document) -> None:
    default = f"projects/{call.project}/regions/{call.location}/subnetworks/default"
    path = path_of(new.get("subnetwork") or default)
    subnetwork = call.entry(path)
    if subnetwork is None:
        raise invalid(f"Invalid value for field 'resource.subnetwork': '{path}'.")
    new |= {"networkTier": "PREMIUM", "subnetwork": subnetwork.document["selfLink"]}
    new.setdefault("purpose", "GCE_ENDPOINT")
    cidr = IPv4Network(subnetwork.document["ipCidrRange"])
    wanted = new.get("address")
    if wanted and IPv4Address(wanted) not in cidr:
        raise invalid(f"Invalid value for field 'resource.address': '{wanted}'. Not in {cidr}.")
    if wanted and wanted in used_addresses(call):
        raise invalid(f"IP '{wanted}' is already being used by another resource.")
    new["address"] = wanted or first_free(call, cidr, 1)


def fill_global(call: Call, new: Document) -> None:
    """A range for peered services, or an address for Private Service Connect."""
    if not new.get("network"):
        raise invalid("Required field 'resource.network' not specified", "required")
    if new.get("purpose") not in ("VPC_PEERING", "PRIVATE_SERVICE_CONNECT"):
        raise invalid(f"Invalid value for field 'resource.purpose': '{new.get('purpose')}'.")
    length = new.get("prefixLength", 32)
    if new.get("address"):
        return
    network = path_of(new["network"])
    held = [cidr for e in subnetworks_of(call.store, network) for cidr in ranges_of(e.document)]
    for entry in call.store.entries_of("compute.globalAddresses"):
        other = entry.document
        if path_of(other.get("network", "")) == network:
            held.append(IPv4Network(f"{other['address']}/{other.get('prefixLength', 32)}"))
    for cidr in PRIVATE.subnets(new_prefix=min(length, 24)):
        if not any(cidr.overlaps(other) for other in held):
            new["address"] = str(cidr.network_address)
            return


ADDRESSES = Kind(collection="compute.addresses", noun="address", fill=fill, labelled=True)
GLOBAL_ADDRESSES = Kind(
    collection="compute.globalAddresses", noun="address", fill=fill, labelled=True
)
