"""Peerings, which the API holds as a list in the network."""

from __future__ import annotations

from collections.abc import Collection

from clickhouse_byoc.local.plugins.gcp.api import Gcp
from clickhouse_byoc.local.plugins.gcp.links import last, relative
from clickhouse_byoc.local.plugins.gcp.mapping import Document, Names
from clickhouse_byoc.local.plugins.gcp.resource import NAME, GcpResource
from clickhouse_byoc.local.plugins.gcp.schemas import Rules
from clickhouse_byoc.local.plugins.provider import Props


class NetworkPeering(GcpResource):
    type_name = "gcp:compute/networkPeering:NetworkPeering"
    path = "{network}/{name}"
    names = Names(renamed={"peerNetwork": "network"})
    own = ("network",)
    rules = Rules(
        replaces=(
            *("exportSubnetRoutesWithPublicIp", "importSubnetRoutesWithPublicIp", "name"),
            *("network", "peerNetwork"),
        ),
        links=("network", "peerNetwork"),
        defaults={
            "exportCustomRoutes": False,
            "exportSubnetRoutesWithPublicIp": True,
            "importCustomRoutes": False,
            "stackType": "IPV4_ONLY",
            "updateStrategy": "INDEPENDENT",
        },
        auto_name=NAME,
        volatile=("state", "stateDetails"),
    )

    def address(self, props: Props) -> str:
        return f"{last(props['network'])}/{props['name']}"

    def network(self, id_: str, known: Props) -> str:
        path = relative(str(known.get("network", "")))
        if path.startswith("projects/"):
            return path
        project, _, network = id_.rpartition("/")[0].rpartition("/")
        return f"projects/{project or self.api.config.project}/global/networks/{network}"

    def make(self, gcp: Gcp, props: Props, document: Document) -> Document:
        network = self.network(self.address(props), props)
        peering = {**document, "exchangeSubnetRoutes": True}
        with self.api.lock("peerings"):
            return gcp.do("POST", f"{network}/addPeering", {"networkPeering": peering})

    def find(self, gcp: Gcp, id_: str, known: Props) -> Document | None:
        network = gcp.find(self.network(id_, known)) or {}
        return next((p for p in network.get("peerings", ()) if p["name"] == last(id_)), None)

    def from_id(self, id_: str) -> Props:
        return {"network": self.network(id_, {})}

    def change(
        self, gcp: Gcp, id_: str, changed: Collection[str], inputs: Props, live: Document
    ) -> None:
        wanted = self.document({name: inputs.get(name) for name in changed}) | {"name": last(id_)}
        body = {"networkPeering": wanted}
        with self.api.lock("peerings"):
            gcp.do("PATCH", f"{self.network(id_, inputs)}/updatePeering", body)

    def remove(self, gcp: Gcp, id_: str, known: Props) -> None:
        """A peering that is gone is not an error, though Google answers 400."""
        if self.find(gcp, id_, known) is not None:
            with self.api.lock("peerings"):
                network = self.network(id_, known)
                gcp.do("POST", f"{network}/removePeering", {"name": last(id_)})
