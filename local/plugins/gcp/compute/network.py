"""Networks."""

from __future__ import annotations

from clickhouse_byoc.local.plugins.gcp.api import Gcp
from clickhouse_byoc.local.plugins.gcp.links import relative
from clickhouse_byoc.local.plugins.gcp.mapping import Names
from clickhouse_byoc.local.plugins.gcp.resource import NAME, GcpResource
from clickhouse_byoc.local.plugins.gcp.schemas import Rules
from clickhouse_byoc.local.plugins.provider import Props


class Network(GcpResource):
    type_name = "gcp:compute/network:Network"
    path = "projects/{project}/global/networks/{name}"
    names = Names(
        renamed={
            "bgpAlwaysCompareMed": "routingConfig.bgpAlwaysCompareMed",
            "bgpBestPathSelectionMode": "routingConfig.bgpBestPathSelectionMode",
            "bgpInterRegionCost": "routingConfig.bgpInterRegionCost",
            "gatewayIpv4": "gatewayIPv4",
            "networkId": "id",
            "routingMode": "routingConfig.routingMode",
        }
    )
    own = ("deleteBgpAlwaysCompareMed", "deleteDefaultRoutesOnCreate")
    rules = Rules(
        replaces=(
            *("autoCreateSubnetworks", "description", "internalIpv6Range", "name"),
            *("networkProfile", "params", "project"),
        ),
        defaults={
            "autoCreateSubnetworks": True,
            "networkFirewallPolicyEnforcementOrder": "AFTER_CLASSIC_FIREWALL",
        },
        auto_name=NAME,
    )

    def finish(self, gcp: Gcp, id_: str, props: Props) -> None:
        if not props.get("deleteDefaultRoutesOnCreate"):
            return
        routes = f"{id_.partition('/networks/')[0]}/routes"
        for route in gcp.get(routes, filter='destRange="0.0.0.0/0"').get("items", ()):
            if relative(route["network"]) == id_ and route["name"].startswith("default-route-"):
                gcp.do("DELETE", f"{routes}/{route['name']}")
