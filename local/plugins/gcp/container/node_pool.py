"""GKE node pools: size, autoscaling and management have methods of their own."""

from __future__ import annotations

from collections.abc import Collection

from clickhouse_byoc.local.plugins.gcp.api import Gcp
from clickhouse_byoc.local.plugins.gcp.container.names import NODE_POOL_NAMES
from clickhouse_byoc.local.plugins.gcp.container.replacements import NODE_POOL_REPLACES
from clickhouse_byoc.local.plugins.gcp.links import last, relative
from clickhouse_byoc.local.plugins.gcp.mapping import Document
from clickhouse_byoc.local.plugins.gcp.resource import GcpResource
from clickhouse_byoc.local.plugins.gcp.schemas import Rules
from clickhouse_byoc.local.plugins.provider import AutoName, Props

WRAPPED = {"labels": "labels", "resourceLabels": "labels", "tags": "tags", "taints": "taints"}
"""Fields of a node's configuration that an update wraps in a message."""


class NodePool(GcpResource):
    type_name = "gcp:container/nodePool:NodePool"
    service = "container"
    path = "projects/{project}/locations/{location}/clusters/{cluster}/nodePools/{name}"
    names = NODE_POOL_NAMES
    own = (
        *("cluster", "ignoreNodeCountChanges", "location", "managedInstanceGroupUrls"),
        *("namePrefix", "nodeCount"),
    )
    acted_on = ("nodeCount",)
    rules = Rules(
        replaces=NODE_POOL_REPLACES,
        labels_of_google=("nodeConfig.resourceLabels",),
        links=("cluster", "networkConfig.subnetwork"),
        auto_name=AutoName(max_length=40, lower_case=True),
        volatile=("instanceGroupUrls", "managedInstanceGroupUrls"),
    )
    not_imported = ("initialNodeCount", "version")

    def placed(self, props: Props) -> Props:
        """The cluster may be given by its path, which names the place as well."""
        found = super().placed(props)
        path = relative(str(found["cluster"]))
        if path.startswith("projects/"):
            parts = path.split("/")
            return found | {"project": parts[1], "location": parts[3], "cluster": parts[5]}
        location = found.get("location") or self.api.config.region or self.api.config.zone
        return found | ({"location": location} if location else {})

    def make(self, gcp: Gcp, props: Props, document: Document) -> Document:
        if "nodeCount" in props:
            document["initialNodeCount"] = props["nodeCount"]
        return gcp.send("POST", self.address(props).rpartition("/")[0], {"nodePool": document})

    def outputs(self, id_: str, found: Document, known: Props) -> Props:
        told = super().outputs(id_, found, known)
        told["managedInstanceGroupUrls"] = told.get("instanceGroupUrls", [])
        told["nodeCount"] = found["size"]
        return told

    def find(self, gcp: Gcp, id_: str, known: Props) -> Document | None:
        """Returns the pool with the size of its instance groups; GKE only reports the initial
        size."""
        found = gcp.find(id_)
        if found is None:
            return None
        sizes = [size for url in found["instanceGroupUrls"] for size in self.group_sizes(url)]
        return found | {"size": sum(sizes) // max(len(sizes), 1)}

    def group_sizes(self, url: str) -> list[int]:
        """The genuine provider lists the groups of the zone, which takes another permission than
        reading one."""
        collection, _, name = relative(url).rpartition("/")
        groups = self.api.request("GET", "compute", collection).get("items", ())
        return [group["targetSize"] for group in groups if group["name"] == name]

    def change(
        self, gcp: Gcp, id_: str, changed: Collection[str], inputs: Props, live: Document
    ) -> None:
        rest = set(changed)
        for name, method, field in (
            ("nodeCount", "setSize", "nodeCount"),
            ("autoscaling", "setAutoscaling", "autoscaling"),
            ("management", "setManagement", "management"),
        ):
            if name in rest:
                rest.remove(name)
                wanted = inputs.get(name, {} if name != "nodeCount" else 0)
                gcp.do("POST", f"{id_}:{method}", {field: wanted, "name": id_})
        document = self.document({name: inputs.get(name) for name in rest})
        if "nodeConfig" in rest:
            self.change_nodes(gcp, id_, document.pop("config") or {}, live)
        if "version" in document:
            document["nodeVersion"] = document.pop("version")
        if "networkConfig" in document:
            document["nodeNetworkConfig"] = document.pop("networkConfig")
        for name, value in document.items():
            gcp.do("PUT", id_, {name: value, "name": last(id_)})

    def change_nodes(self, gcp: Gcp, id_: str, wanted: Document, live: Document) -> None:
        """One request for each field that differs."""
        for name, value in wanted.items():
            if live["config"].get(name) != value:
                body = {WRAPPED[name]: value} if name in WRAPPED else value
                gcp.do("PUT", id_, {name: body, "name": last(id_)})
