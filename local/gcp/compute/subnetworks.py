"""Subnetworks: their ranges never overlap within a network."""

from __future__ import annotations

from collections.abc import Iterator
from ipaddress import IPv4Network

from clickhouse_byoc.local.gcp.call import Call, Handler
from clickhouse_byoc.local.gcp.compute.kind import Kind
from clickhouse_byoc.local.gcp.compute.links import path_of
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import invalid
from clickhouse_byoc.local.gcp.store import Entry, Store

CLUSTERS = "container.projects.locations.clusters"
FORBIDDEN = tuple(
    IPv4Network(cidr)
    for cidr in (
        *("0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/4", "255.255.255.255/32"),
        *("199.36.153.4/30", "199.36.153.8/30"),
    )
)
MIN_BITS, MAX_BITS = 4, 29


def subnetworks_of(store: Store, network: str) -> Iterator[Entry]:
    for entry in store.entries_of("compute.subnetworks"):
        if path_of(entry.document["network"]) == network:
            yield entry


def ranges_of(document: Document) -> list[IPv4Network]:
    secondary = document.get("secondaryIpRanges") or ()
    return [
        IPv4Network(text)
        for text in (document["ipCidrRange"], *(each["ipCidrRange"] for each in secondary))
    ]


def fill(call: Call, new: Document, old: Document) -> None:
    if "network" not in new:
        raise invalid("Required field 'resource.network' not specified", "required")
    if "ipCidrRange" not in new:
        raise invalid("Required field 'resource.ipCidrRange' not specified", "required")
    require_range("ipCidrRange", new["ipCidrRange"])
    names = [each.get("rangeName") for each in new.get("secondaryIpRanges") or ()]
    if len(set(names)) < len(names) or None in names:
        raise invalid(
            f"Invalid value for field 'resource.secondaryIpRanges': '{names}'."
            " Each range needs a name of its own."
        )
    for index, each in enumerate(new.get("secondaryIpRanges") or ()):
        require_range(f"secondaryIpRanges[{index}].ipCidrRange", each.get("ipCidrRange", ""))
    require_free(call, new)
    require_ranges_of_clusters(call, new, set(names))
    new.update(
        {
            "gatewayAddress": str(IPv4Network(new["ipCidrRange"])[1]),
            "privateIpGoogleAccess": new.get("privateIpGoogleAccess", False),
            "privateIpv6GoogleAccess": new.get("privateIpv6GoogleAccess", "DISABLE_GOOGLE_ACCESS"),
            "purpose": new.get("purpose", "PRIVATE"),
            "stackType": new.get("stackType", "IPV4_ONLY"),
            "state": "READY",
        }
    )
    log = new.get("logConfig") or {}
    if log.get("enable"):
        defaults = {
            "aggregationInterval": "INTERVAL_5_SEC",
            "flowSampling": 0.5,
            "metadata": "INCLUDE_ALL_METADATA",
        }
        new["logConfig"] = defaults | log


def require_range(field: str, text: str) -> None:
    try:
        cidr = IPv4Network(text)
    except ValueError as error:
        raise invalid(f"Invalid value for field 'resource.{field}': '{text}'. {error}") from None
    if not MIN_BITS <= cidr.prefixlen <= MAX_BITS:
        raise invalid(
            f"Invalid value for field 'resource.{field}': '{text}'. IP range must have a prefix"
            f" from /{MIN_BITS} to /{MAX_BITS}."
        )
    if any(cidr.overlaps(each) for each in FORBIDDEN):
        raise invalid(f"Invalid value for field 'resource.{field}': '{text}'. Forbidden IP range.")


def require_free(call: Call, new: Document) -> None:
    own = ranges_of(new)
    for index, first in enumerate(own):
        if any(first.overlaps(second) for second in own[index + 1 :]):
            raise invalid(f"Invalid IPCidrRange: {first} conflicts with another range of its own.")
    for entry in subnetworks_of(call.store, path_of(new["network"])):
        other = entry.document
        if other["selfLink"] == new["selfLink"] or entry.gone_at is not None:
            continue
        for first in own:
            if any(first.overlaps(second) for second in ranges_of(other)):
                region = path_of(other["region"]).rpartition("/")[2]
                raise invalid(
                    f"Invalid IPCidrRange: {first} conflicts with existing subnetwork"
                    f" '{other['name']}' in region '{region}'."
                )


def require_ranges_of_clusters(call: Call, new: Document, names: set[str | None]) -> None:
    for entry in call.store.entries_of(CLUSTERS):
        policy = entry.document["ipAllocationPolicy"]
        if path_of(entry.document["networkConfig"]["subnetwork"]) != path_of(new["selfLink"]):
            continue
        for field in ("clusterSecondaryRangeName", "servicesSecondaryRangeName"):
            if policy.get(field) and policy[field] not in names:
                raise invalid(
                    f"The IP range '{policy[field]}' is already being used by"
                    f" '{entry.name.partition('/')[2]}'",
                    "resourceInUseByAnotherResource",
                )


def after_insert(call: Call, path: str, document: Document) -> None:
    network = call.entry(path_of(document["network"]))
    if network:
        network.document["subnetworks"] = [
            *network.document.get("subnetworks", ()),
            document["selfLink"],
        ]


def before_delete(call: Call, path: str) -> None:
    own = call.require_entry().document
    network = call.entry(path_of(own["network"]))
    if network:
        left = [each for each in network.document["subnetworks"] if each != own["selfLink"]]
        network.document["subnetworks"] = left


def set_private_access(call: Call) -> Document:
    wanted = call.body.get("privateIpGoogleAccess", False)
    new = {**call.require_entry().document, "privateIpGoogleAccess": wanted}
    return SUBNETWORKS.change(call, new, "setPrivateIpGoogleAccess")


def expand(call: Call) -> Document:
    old = call.require_entry().document
    text = call.body.get("ipCidrRange", "")
    require_range("ipCidrRange", text)
    if not IPv4Network(text).supernet_of(IPv4Network(old["ipCidrRange"])):
        raise invalid(
            f"Invalid value for field 'resource.ipCidrRange': '{text}'. New range must contain"
            f" the existing range {old['ipCidrRange']}."
        )
    return SUBNETWORKS.change(call, {**old, "ipCidrRange": text}, "expandIpCidrRange")


SUBNETWORKS = Kind(
    collection="compute.subnetworks",
    noun="subnetwork",
    changeable=frozenset(
        {
            *("allowSubnetCidrRoutesOverlap", "enableFlowLogs", "ipv6AccessType", "logConfig"),
            *("privateIpv6GoogleAccess", "role", "secondaryIpRanges", "stackType"),
        }
    ),
    fill=fill,
    after_insert=after_insert,
    before_delete=before_delete,
    has_fingerprint=True,
)
RANGE_HANDLERS: dict[str, Handler] = {
    "compute.subnetworks.setPrivateIpGoogleAccess": set_private_access,
    "compute.subnetworks.expandIpCidrRange": expand,
}
