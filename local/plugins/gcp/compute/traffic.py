"""Firewall rules and routes."""

from __future__ import annotations

from clickhouse_byoc.local.plugins.gcp.mapping import Document, Names
from clickhouse_byoc.local.plugins.gcp.resource import NAME, GcpResource
from clickhouse_byoc.local.plugins.gcp.schemas import Rules
from clickhouse_byoc.local.plugins.provider import Props


class Firewall(GcpResource):
    type_name = "gcp:compute/firewall:Firewall"
    path = "projects/{project}/global/firewalls/{name}"
    names = Names(
        renamed={
            "allows": "allowed",
            "allows.protocol": "IPProtocol",
            "denies": "denied",
            "denies.protocol": "IPProtocol",
        }
    )
    own = ("enableLogging",)
    rules = Rules(
        replaces=("direction", "name", "params", "project"),
        links=("network",),
        unordered=("allows", "denies", "destinationRanges", "sourceRanges", "sourceTags"),
        defaults={"priority": 1000},
        auto_name=NAME,
    )

    def document(self, props: Props) -> Document:
        """The API also needs `enable`, which the SDK implies by the presence of the settings."""
        document = super().document(props)
        if "logConfig" in document:
            log = document["logConfig"]
            document["logConfig"] = {"enable": True, **log} if log else {"enable": False}
        return document

    def outputs(self, id_: str, found: Document, known: Props) -> Props:
        if not found.get("logConfig", {}).get("enable"):
            found = {name: value for name, value in found.items() if name != "logConfig"}
        return super().outputs(id_, found, known)


class Route(GcpResource):
    type_name = "gcp:compute/route:Route"
    path = "projects/{project}/global/routes/{name}"
    own = ("nextHopInstanceZone",)
    rules = Rules(
        replaces=(
            *("description", "destRange", "name", "network", "nextHopGateway", "nextHopIlb"),
            *("nextHopInstance", "nextHopInstanceZone", "nextHopIp", "nextHopVpnTunnel", "params"),
            *("priority", "project", "tags"),
        ),
        links=("network", "nextHopGateway", "nextHopIlb", "nextHopInstance"),
        defaults={"priority": 1000},
        auto_name=NAME,
    )
