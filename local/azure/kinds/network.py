"""Virtual networks, egress, Private Link and DNS."""

from __future__ import annotations

import ipaddress
import uuid
from collections.abc import Iterable
from functools import partial

from clickhouse_byoc.local.azure.capacity import check_quota, check_zones
from clickhouse_byoc.local.azure.documents import AzureError, Document, at, require, same
from clickhouse_byoc.local.azure.kinds.kind import Change, Kind
from clickhouse_byoc.local.azure.store import Entry, Store

NETWORKS = "Microsoft.Network/virtualNetworks"
SUBNETS = f"{NETWORKS}/subnets"
PEERINGS = f"{NETWORKS}/virtualNetworkPeerings"
ADDRESSES = "Microsoft.Network/publicIPAddresses"
GATEWAYS = "Microsoft.Network/natGateways"
SECURITY_GROUPS = "Microsoft.Network/networkSecurityGroups"
ZONES = "Microsoft.Network/dnsZones"
PRIVATE_ZONES = "Microsoft.Network/privateDnsZones"
SERVICE_ENDPOINT = {SUBNETS: "joinViaServiceEndpoint/action"}
Range = ipaddress.IPv4Network | ipaddress.IPv6Network


def parse_range(text: str) -> Range:
    try:
        return ipaddress.ip_network(text)
    except ValueError as error:
        message = f"The address prefix {text} has an invalid CIDR notation."
        raise AzureError(400, "InvalidCIDRNotation", message) from error


def ranges_of(entry: Entry) -> list[Range]:
    """Returns the address ranges of a network or a subnet."""
    own = entry.properties.get("addressSpace", entry.properties)
    return [parse_range(each) for each in own.get("addressPrefixes") or [own.get("addressPrefix")]]


def overlap(these: Iterable[Range], those: list[Range]) -> bool:
    return any(one.overlaps(other) for one in these for other in those)


def check_in_network(subnet: Entry, network: Entry) -> None:
    for own in ranges_of(subnet):
        require(
            any(own[0] in each and own[-1] in each for each in ranges_of(network)),
            "NetcfgSubnetRangeOutsideVnet",
            f"The range {own} of subnet '{subnet.path.name}' is outside that of its network.",
        )


def write_network(change: Change) -> None:
    change.keep(resourceGuid=str(uuid.uuid4()))
    ranges_of(change.new)
    for subnet in change.store.of_type(SUBNETS, change.new.id):
        check_in_network(subnet, change.new)


def write_subnet(change: Change) -> None:
    own, name = ranges_of(change.new), change.new.path.name
    check_in_network(change.new, change.parent)
    is_large_enough = all(each.num_addresses >= 8 for each in own)
    require(is_large_enough, "NetcfgInvalidSubnet", f"Subnet '{name}' is smaller than a /29.")
    for other in change.siblings:
        message = f"The range of subnet '{name}' overlaps with that of '{other.path.name}'."
        require(not overlap(own, ranges_of(other)), "NetcfgSubnetRangesOverlap", message)
    if change.old and ranges_of(change.old) != own:
        is_free = not any(change.store.users_of(change.new.id))
        require(is_free, "InUsePrefixCannotBeDeleted", f"The range of '{name}' is in use.")
    for key in ("natGateway", "networkSecurityGroup", "routeTable"):
        if attached := at(change.properties, f"{key}.id"):
            check_same_region(change.store.get(attached), change.parent)
    for delegation in change.properties.get("delegations") or ():
        delegation["properties"]["actions"] = [f"{SUBNETS}/join/action"]


def check_same_region(one: Entry, other: Entry) -> None:
    require(
        one.body["location"] == other.body["location"],
        "InvalidResourceReference",
        f"{one.id} and {other.id} are not in the same region.",
    )


def delegations_of(subnet: Entry) -> list[str]:
    return [each["properties"]["serviceName"] for each in at(subnet.properties, "delegations", ())]


def check_network_rules(change: Change, service: str) -> None:
    """Checks the network rules of a storage account or a vault."""
    for rule in at(change.properties, "networkAcls.virtualNetworkRules", ()):
        endpoints = at(change.store.get(rule["id"]).properties, "serviceEndpoints", ())
        require(
            any(each["service"].startswith(service) for each in endpoints),
            "NetworkAclsValidationFailure",
            f"SubnetsHaveNoServiceEndpointsConfigured: {rule['id']} has no endpoint for {service}.",
        )


def write_peering(change: Change) -> None:
    remote = change.store.get(change.properties["remoteVirtualNetwork"]["id"])
    peers = (change.store.find(remote_of(each)) for each in change.siblings)
    for other in filter(None, (change.parent, *peers)):
        require(
            not overlap(ranges_of(remote), ranges_of(other)),
            "VnetAddressSpacesOverlap",
            f"The address spaces of {remote.id} and {other.id} overlap.",
        )


def remote_of(peering: Entry) -> str:
    return str(peering.properties["remoteVirtualNetwork"]["id"])


def view_peering(store: Store, entry: Entry) -> Document:
    back = store.of_type(PEERINGS, remote_of(entry))
    is_connected = any(same(remote_of(each), entry.path.parent) for each in back)
    return {"peeringState": "Connected" if is_connected else "Initiated"}


def write_address(change: Change) -> None:
    check_zones(change.new.body["location"], change.new.body.get("zones") or ())
    is_static = same(change.properties.get("publicIPAllocationMethod"), "Static")
    require(is_static, "StandardSkuPublicIPAddressesMustBeStatic", "The address must be static.")
    taken = {each.properties.get("ipAddress") for each in change.store.of_type(ADDRESSES)}
    free = (str(each) for each in parse_range("203.0.113.0/24").hosts() if str(each) not in taken)
    change.keep(ipAddress=next(free))
    check_quota(change.store, change.new, change.old)


def write_gateway(change: Change) -> None:
    body = change.new.body
    zones, sku = body.get("zones") or (), at(body, "sku.name")
    check_zones(body["location"], zones)
    has_one_zone = sku != "Standard" or len(zones) <= 1
    require(has_one_zone, "ResourceCannotHaveMultipleZonesSpecified", "Only one zone is allowed.")
    for each in change.properties.get("publicIpAddresses") or ():
        address = change.store.get(each["id"])
        check_same_region(address, change.new)
        require(
            at(address.body, "sku.name") == sku,
            "NatGatewayAndPublicIPSkuMismatch",
            f"{address.id} does not have the SKU {sku} of the NAT gateway.",
        )
        users = [user for user in change.store.users_of(address.id) if user is not change.old]
        require(not users, "PublicIPAddressInUse", f"{address.id} is in use.")
    change.keep(resourceGuid=str(uuid.uuid4()))


def write_rule(change: Change) -> None:
    own = change.properties
    is_valid = 100 <= own.get("priority", 0) <= 4096
    require(is_valid, "SecurityRuleInvalidPriority", "The priority must be from 100 to 4096.")
    for other in change.siblings:
        require(
            any(other.properties[key] != own[key] for key in ("priority", "direction")),
            "SecurityRuleConflict",
            f"The rule {other.path.name} has the same priority and direction.",
        )


def write_link_service(change: Change) -> None:
    for each in change.properties.get("ipConfigurations", ()):
        subnet = change.store.get(each["properties"]["subnet"]["id"])
        require(
            same(subnet.properties["privateLinkServiceNetworkPolicies"], "Disabled"),
            "PrivateLinkServiceCannotBeCreatedInSubnetThatHasNetworkPoliciesEnabled",
            f"{subnet.id} has network policies for private link services enabled.",
        )
    suffix = f"{change.new.body['location']}.azure.privatelinkservice"
    change.keep(alias=f"{change.new.path.name}.{uuid.uuid4()}.{suffix}")


def write_zone(change: Change) -> None:
    change.keep(nameServers=[f"ns1-01.azure-dns.{end}." for end in ("com", "net", "org", "info")])


def write_record_set(change: Change) -> None:
    name = change.new.path.name
    for other in change.store.below(change.parent.id):
        types = {each.path.type.rpartition("/")[2].upper() for each in (other, change.new)}
        is_apart = not same(other.path.name, name) or len(types) == 1 or "CNAME" not in types
        require(is_apart, "Conflict", f"A CNAME cannot share the name '{name}'.", 409)
    if tags := change.properties.get("metadata"):  # Azure silently drops keys with " " or ":"
        change.properties["metadata"] = {k: v for k, v in tags.items() if not {" ", ":"} & set(k)}
    change.properties["fqdn"] = f"{name}.{change.parent.path.name}.".removeprefix("@.")


Regional = partial(Kind, has_location=True, is_async=True, linked_action="join/action")
KINDS = (
    Regional(
        type=NETWORKS,
        in_use="InUseSubnetCannotBeDeleted",
        inline={"subnets": "subnets", "virtualNetworkPeerings": "virtualNetworkPeerings"},
        write=write_network,
    ),
    Kind(
        type=SUBNETS,
        is_async=True,
        in_use="InUseSubnetCannotBeDeleted",
        linked_action="join/action",
        defaults={"properties": {"privateLinkServiceNetworkPolicies": "Enabled"}},
        write=write_subnet,
    ),
    Kind(
        type=PEERINGS,
        is_async=True,
        holds_references=False,
        links={NETWORKS: "peer/action"},
        fixed=("properties.remoteVirtualNetwork.id",),
        write=write_peering,
        view=view_peering,
    ),
    Regional(
        type=ADDRESSES,
        in_use="PublicIPAddressCannotBeDeleted",
        fixed=("zones", "sku.name"),
        write=write_address,
    ),
    Regional(
        type=GATEWAYS,
        in_use="CannotDeleteNatGatewayAssociatedToSubnet",
        fixed=("zones", "sku.name"),
        back_references={"subnets": SUBNETS},
        write=write_gateway,
    ),
    Regional(
        type=SECURITY_GROUPS,
        in_use="InUseNetworkSecurityGroupCannotBeDeleted",
        inline={"securityRules": "securityRules"},
        back_references={"subnets": SUBNETS},
    ),
    Kind(type=f"{SECURITY_GROUPS}/securityRules", is_async=True, write=write_rule),
    Regional(
        type="Microsoft.Network/routeTables",
        in_use="InUseRouteTableCannotBeDeleted",
        inline={"routes": "routes"},
        back_references={"subnets": SUBNETS},
    ),
    Kind(type="Microsoft.Network/routeTables/routes", is_async=True),
    Regional(
        type="Microsoft.Network/loadBalancers",
        in_use="CannotDeleteLoadBalancerWithPrivateLinkService",
        inline={"frontendIPConfigurations": "frontendIPConfigurations"},
    ),
    Kind(type="Microsoft.Network/loadBalancers/frontendIPConfigurations"),
    Regional(
        type="Microsoft.Network/privateLinkServices",
        in_use="PrivateLinkServiceWithPrivateEndpointConnectionsCannotBeDeleted",
        linked_action="",
        inline={"privateEndpointConnections": "privateEndpointConnections"},
        write=write_link_service,
    ),
    Kind(type="Microsoft.Network/privateLinkServices/privateEndpointConnections", links=None),
    Regional(type="Microsoft.Network/privateEndpoints"),
    Kind(type=ZONES, children=("SOA/@", "NS/@"), write=write_zone),
    Kind(type=PRIVATE_ZONES, is_async=True, children=("SOA/@",), linked_action="join/action"),
    Kind(type=f"{PRIVATE_ZONES}/virtualNetworkLinks", is_async=True, holds_references=False),
    *(
        Kind(type=f"{zones}/{record}", name=r"@|\*|(\*\.)?[\w.-]+", write=write_record_set)
        for zones in (ZONES, PRIVATE_ZONES)
        for record in ("A", "AAAA", "CAA", "CNAME", "NS", "SOA", "TXT")
    ),
)
