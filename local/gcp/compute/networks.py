"""Networks, the subnetworks that Google makes in auto mode, and peerings between networks."""

from __future__ import annotations

from ipaddress import IPv4Network

from clickhouse_byoc.local.gcp.call import Call, Handler
from clickhouse_byoc.local.gcp.compute.kind import Kind
from clickhouse_byoc.local.gcp.compute.links import find_ready, full_path, link, path_of
from clickhouse_byoc.local.gcp.compute.subnetworks import SUBNETWORKS, ranges_of, subnetworks_of
from clickhouse_byoc.local.gcp.discovery import Document, service
from clickhouse_byoc.local.gcp.errors import invalid

AUTO_RANGE = IPv4Network("10.128.0.0/9")
AUTO_PREFIX = 20


def fill(call: Call, new: Document, old: Document) -> None:
    if "autoCreateSubnetworks" not in new:
        raise invalid("Legacy networks can no longer be created: set 'autoCreateSubnetworks'.")
    routing = {"bgpBestPathSelectionMode": "LEGACY", "routingMode": "REGIONAL"}
    new["routingConfig"] = routing | new.get("routingConfig", {})
    new["selfLinkWithId"] = link(f"projects/{call.project}/global/networks/{new['id']}")
    if not 1300 <= int(new.get("mtu", 1460)) <= 8896:
        raise invalid(f"Invalid value for field 'resource.mtu': '{new['mtu']}'.")


def after_insert(call: Call, path: str, document: Document) -> None:
    """Creates the default internet route and, in auto mode, a subnetwork for each region."""
    project = call.project
    route = f"default-route-{document['id'][-16:]}"
    call.store.add(
        f"compute/projects/{project}/global/routes/{route}",
        "compute.routes",
        {
            "creationTimestamp": document["creationTimestamp"],
            "description": "Default route to the Internet.",
            "destRange": "0.0.0.0/0",
            "id": call.store.new_id(),
            "kind": "compute#route",
            "name": route,
            "network": document["selfLink"],
            "nextHopGateway": link(f"projects/{project}/global/gateways/default-internet-gateway"),
            "priority": 1000,
            "selfLink": link(f"projects/{project}/global/routes/{route}"),
        },
    )
    if not document["autoCreateSubnetworks"]:
        return
    regions = service("compute").regions
    for region, cidr in zip(regions, AUTO_RANGE.subnets(new_prefix=AUTO_PREFIX), strict=False):
        place = f"projects/{project}/regions/{region}"
        subnetwork = f"{place}/subnetworks/{document['name']}"
        made_with = {
            "creationTimestamp": document["creationTimestamp"],
            "id": call.store.new_id(),
            "ipCidrRange": str(cidr),
            "kind": "compute#subnetwork",
            "name": document["name"],
            "network": document["selfLink"],
            "region": link(place),
            "selfLink": link(subnetwork),
        }
        SUBNETWORKS.hold(call, subnetwork, made_with)


def add_default_network(call: Call) -> None:
    """Google makes it when Compute is enabled for the first time."""
    path = f"projects/{call.project}/global/networks/default"
    if call.entry(path):
        return
    document = {
        **NETWORKS.defaults,
        "autoCreateSubnetworks": True,
        "creationTimestamp": call.store.now(),
        "description": "Default network for the project",
        "id": call.store.new_id(),
        "kind": "compute#network",
        "name": "default",
        "selfLink": link(path),
    }
    NETWORKS.hold(call, path, document)


def before_delete(call: Call, path: str) -> None:
    for entry in [*subnetworks_of(call.store, path), *call.store.entries_of("compute.routes")]:
        if path_of(entry.document["network"]) == path:
            call.store.remove(entry.name, call.done_at())


def add_peering(call: Call) -> Document:
    network = call.require_entry().document
    peering = dict(call.body.get("networkPeering") or {})
    peering.setdefault("name", call.body.get("name"))
    peering.setdefault("network", call.body.get("peerNetwork"))
    if not peering["name"] or not peering["network"]:
        raise invalid("Required field 'networkPeering' not specified", "required")
    if not peering.get("exchangeSubnetRoutes", call.body.get("autoCreateRoutes")):
        raise invalid("Invalid value for field 'networkPeering.exchangeSubnetRoutes': 'false'.")
    if any(held["name"] == peering["name"] for held in network.get("peerings", ())):
        raise invalid(f"There is already a peering named '{peering['name']}'.", "alreadyExists")
    path = full_path(call, peering["network"])
    if path == call.resource:
        raise invalid("A network cannot be peered with itself.")
    peer = find_ready(call.store, path).document
    peering["network"] = peer["selfLink"]
    require_apart(call, path)
    back = peering_to(peer, call.resource)
    state = "ACTIVE" if back else "INACTIVE"
    if back:
        back |= state_of("ACTIVE")
    held = {
        "exchangeSubnetRoutes": True,
        "exportCustomRoutes": False,
        "exportSubnetRoutesWithPublicIp": True,
        "importCustomRoutes": False,
        "importSubnetRoutesWithPublicIp": False,
        "stackType": "IPV4_ONLY",
        **peering,
        **state_of(state),
    }
    new = {**network, "peerings": [*network.get("peerings", ()), held]}
    return NETWORKS.change(call, new, "addPeering")


def state_of(state: str) -> dict[str, str]:
    details = "Connected." if state == "ACTIVE" else "Waiting for peer network to connect."
    return {"state": state, "stateDetails": details}


def peering_to(network: Document, path: str) -> Document | None:
    found = (p for p in network.get("peerings", ()) if path_of(p["network"]) == path)
    return next(found, None)


def require_apart(call: Call, peer: str) -> None:
    theirs = [cidr for e in subnetworks_of(call.store, peer) for cidr in ranges_of(e.document)]
    for entry in subnetworks_of(call.store, call.resource):
        for ours in ranges_of(entry.document):
            for other in theirs:
                if ours.overlaps(other):
                    raise invalid(
                        f"An IP range in the peer network ({other}) overlaps with an IP range in"
                        f" the local network ({ours})."
                    )


def named_peering(call: Call, network: Document, name: str | None) -> Document:
    for peering in network.get("peerings", ()):
        if peering["name"] == name:
            found: Document = peering
            return found
    raise invalid(f"There is no peering '{name}' in the network '{call.resource}'.")


def update_peering(call: Call) -> Document:
    network = call.require_entry().document
    wanted = call.body.get("networkPeering") or {}
    held = named_peering(call, network, wanted.get("name"))
    changed = {name: value for name, value in wanted.items() if name != "network"}
    peerings = [{**p, **changed} if p is held else p for p in network["peerings"]]
    return NETWORKS.change(call, {**network, "peerings": peerings}, "updatePeering")


def remove_peering(call: Call) -> Document:
    network = call.require_entry().document
    held = named_peering(call, network, call.body.get("name"))
    peer = call.entry(path_of(held["network"]))
    if peer and (back := peering_to(peer.document, call.resource)):
        back |= state_of("INACTIVE")
    left = [peering for peering in network["peerings"] if peering is not held]
    return NETWORKS.change(call, {**network, "peerings": left}, "removePeering")


NETWORKS = Kind(
    collection="compute.networks",
    noun="network",
    changeable=frozenset(
        {
            *("enableUlaInternalIpv6", "internalIpv6Range", "mtu", "peerings", "routingConfig"),
            "networkFirewallPolicyEnforcementOrder",
        }
    ),
    defaults={"networkFirewallPolicyEnforcementOrder": "AFTER_CLASSIC_FIREWALL"},
    fill=fill,
    after_insert=after_insert,
    before_delete=before_delete,
)
PEERING_HANDLERS: dict[str, Handler] = {
    "compute.networks.addPeering": add_peering,
    "compute.networks.updatePeering": update_peering,
    "compute.networks.removePeering": remove_peering,
}
