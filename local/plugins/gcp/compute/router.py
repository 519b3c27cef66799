"""Cloud Routers, and their NAT gateways, which the API holds as a list in the router."""

from __future__ import annotations

from collections.abc import Callable, Collection

from clickhouse_byoc.local.plugins.gcp.api import Gcp
from clickhouse_byoc.local.plugins.gcp.links import last
from clickhouse_byoc.local.plugins.gcp.mapping import Document, Names
from clickhouse_byoc.local.plugins.gcp.resource import NAME, GcpResource
from clickhouse_byoc.local.plugins.gcp.schemas import Rules
from clickhouse_byoc.local.plugins.provider import PluginError, Props


class Router(GcpResource):
    type_name = "gcp:compute/router:Router"
    path = "projects/{project}/regions/{region}/routers/{name}"
    rules = Rules(
        replaces=(
            *("encryptedInterconnectRouter", "name", "nccGateway", "network", "params", "project"),
            "region",
        ),
        links=("network",),
        auto_name=NAME,
    )


class RouterNat(GcpResource):
    type_name = "gcp:compute/routerNat:RouterNat"
    path = "{project}/{region}/{router}/{name}"
    names = Names(renamed={"subnetworks.sourceIpRangesToNats": "sourceIpRangesToNat"})
    own = ("initialNatIps", "router")
    rules = Rules(
        replaces=(
            *("endpointTypes", "initialNatIps", "name", "project", "region", "router", "type"),
        ),
        links=("natIps", "drainNatIps", "subnetworks.name"),
        defaults={"type": "PUBLIC"},
        auto_name=NAME,
    )

    def router(self, id_: str) -> str:
        project, region, router, _ = id_.split("/")
        return f"projects/{project}/regions/{region}/routers/{router}"

    def placed(self, props: Props) -> Props:
        found = super().placed(props)
        return found | {"router": last(found["router"])} if found.get("router") else found

    def make(self, gcp: Gcp, props: Props, document: Document) -> Document:
        def added(nats: list[Document]) -> list[Document]:
            if any(nat["name"] == document["name"] for nat in nats):
                raise PluginError(f"Router NAT {document['name']} already exists")
            return [*nats, document]

        self.put(gcp, self.router(self.address(props)), added)
        return {}

    def put(
        self, gcp: Gcp, router: str, changed: Callable[[list[Document]], list[Document]]
    ) -> None:
        """The API has no way to change one gateway alone."""
        with self.api.lock(router):
            nats = changed(gcp.get(router).get("nats", []))
            gcp.do("PATCH", router, {"nats": nats})

    def find(self, gcp: Gcp, id_: str, known: Props) -> Document | None:
        router = gcp.find(self.router(id_)) or {}
        return next((nat for nat in router.get("nats", ()) if nat["name"] == last(id_)), None)

    def change(
        self, gcp: Gcp, id_: str, changed: Collection[str], inputs: Props, live: Document
    ) -> None:
        wanted = self.document(self.placed(inputs))
        self.put(
            gcp,
            self.router(id_),
            lambda nats: [wanted if nat["name"] == last(id_) else nat for nat in nats],
        )

    def remove(self, gcp: Gcp, id_: str, known: Props) -> None:
        self.put(
            gcp, self.router(id_), lambda nats: [nat for nat in nats if nat["name"] != last(id_)]
        )
