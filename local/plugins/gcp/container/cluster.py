"""GKE clusters: created at once, changed one field after the other."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any, Final

from clickhouse_byoc.local.plugins.gcp.api import Gcp
from clickhouse_byoc.local.plugins.gcp.container.names import CLUSTER_NAMES
from clickhouse_byoc.local.plugins.gcp.container.replacements import CLUSTER_REPLACES
from clickhouse_byoc.local.plugins.gcp.mapping import Document, take
from clickhouse_byoc.local.plugins.gcp.resource import GcpResource
from clickhouse_byoc.local.plugins.gcp.schemas import Rules
from clickhouse_byoc.local.plugins.provider import AutoName, Call, PluginError, Props, State

WISHES: Final = {
    "clusterAutoscaling": "desiredClusterAutoscaling",
    "enableIntranodeVisibility": "desiredIntraNodeVisibilityConfig",
    "enableL4IlbSubsetting": "desiredL4ilbSubsettingConfig",
    "enableK8sBetaApis": "desiredK8sBetaApis",
    "enableShieldedNodes": "desiredShieldedNodes",
    "minMasterVersion": "desiredMasterVersion",
    "nodeLocations": "desiredLocations",
    "nodeVersion": "desiredNodeVersion",
}
"""Names of updates that do not follow from the property's."""

SWITCHES: Final = frozenset(
    {"enableIntranodeVisibility", "enableL4IlbSubsetting", "enableShieldedNodes"}
)
"""Properties that are plain, where the update is a message with `enabled`."""


class Cluster(GcpResource):
    type_name = "gcp:container/cluster:Cluster"
    service = "container"
    path = "projects/{project}/locations/{location}/clusters/{name}"
    names = CLUSTER_NAMES
    labels = "resourceLabels"
    own = (
        *("deletionProtection", "ignoreNodeCountChanges", "location", "minMasterVersion"),
        *("networkingMode", "removeDefaultNodePool", "skipNodePoolRefresh"),
    )
    acted_on = ("minMasterVersion",)
    rules = Rules(
        replaces=CLUSTER_REPLACES,
        links=("network", "subnetwork", "privateClusterConfig.privateEndpointSubnetwork"),
        labels_of_google=("nodeConfig.resourceLabels",),
        filled_in=(
            *("controlPlaneEndpointsConfig.dnsEndpointConfig",),
            *("controlPlaneEndpointsConfig.dnsEndpointConfig.endpoint",),
            *("masterAuth.clusterCaCertificate", "privateClusterConfig.privateEndpoint"),
            "privateClusterConfig.publicEndpoint",
        ),
        defaults={"deletionProtection": True, "network": "default"},
        auto_name=AutoName(max_length=40, lower_case=True),
        volatile=("masterVersion",),
    )
    not_imported = ("nodeConfig", "nodePools", "nodeVersion", "initialNodeCount")

    def placed(self, props: Props) -> Props:
        found = super().placed(props)
        config = self.api.config
        location = found.get("location") or config.region or config.zone
        if not location:
            raise PluginError("no location: set it, or gcp:region in the stack")
        return found | {"location": location}

    def make(self, gcp: Gcp, props: Props, document: Document) -> Document:
        if "minMasterVersion" in props:
            document["initialClusterVersion"] = props["minMasterVersion"]
        if props.get("networkingMode") != "ROUTES":
            document.setdefault("ipAllocationPolicy", {})["useIpAliases"] = True
        document.pop("currentNodeVersion", None)
        parent = self.address(props).rpartition("/")[0]
        return gcp.send("POST", parent, {"cluster": document})

    def document(self, props: Props) -> Document:
        document = super().document(props)
        window = take(document, ["maintenancePolicy", "window"])
        if window and "maintenanceExclusions" in window:
            window["maintenanceExclusions"] = {
                each.pop("exclusionName"): each for each in window["maintenanceExclusions"]
            }
        networks = document.get("masterAuthorizedNetworksConfig")
        if networks is not None:
            networks["enabled"] = True
        return document

    def outputs(self, id_: str, found: Document, known: Props) -> Props:
        window = take(found, ["maintenancePolicy", "window"]) or {}
        exclusions = window.get("maintenanceExclusions")
        if exclusions:
            policy = found["maintenancePolicy"]
            listed = [{"exclusionName": name, **each} for name, each in exclusions.items()]
            window = window | {"maintenanceExclusions": listed}
            found = found | {"maintenancePolicy": policy | {"window": window}}
        elif not window:
            found = {name: value for name, value in found.items() if name != "maintenancePolicy"}
        network = found["networkConfig"]
        places = {name: network[name] for name in ("network", "subnetwork")}
        return super().outputs(id_, found | places, known)

    def finish(self, gcp: Gcp, id_: str, props: Props) -> None:
        if props.get("removeDefaultNodePool"):
            gcp.do("DELETE", f"{id_}/nodePools/default-pool")

    def change(
        self, gcp: Gcp, id_: str, changed: Collection[str], inputs: Props, live: Document
    ) -> None:
        for name in sorted(changed, key=lambda name: (name == "nodeVersion", name)):
            document = self.document({name: inputs.get(name)})
            if name == "maintenancePolicy":
                policy: dict[str, Any] = document["maintenancePolicy"] or {"window": {}}
                policy["resourceVersion"] = live["maintenancePolicy"]["resourceVersion"]
                body = {"maintenancePolicy": policy, "name": id_}
                gcp.do("POST", f"{id_}:setMaintenancePolicy", body)
            elif name == "networkPolicy":
                policy = document["networkPolicy"] or {"enabled": False}
                gcp.do("POST", f"{id_}:setNetworkPolicy", {"networkPolicy": policy})
            else:
                gcp.do("PUT", id_, {"update": self.wish(name, inputs.get(name), document)})

    def wish(self, name: str, value: Any, document: Document) -> Document:
        target = self.names.target(name)
        field = WISHES.get(name) or f"desired{target[-1][0].upper()}{target[-1][1:]}"
        if name in SWITCHES:
            return {field: {"enabled": bool(value)}}
        if name == "minMasterVersion":
            return {field: value}
        wanted = take(document, target)
        return {field: {} if wanted is None and self.known[name].fields else wanted}

    def change_labels(self, gcp: Gcp, id_: str, labels: Mapping[str, str], live: Document) -> None:
        body = {"resourceLabels": dict(labels), "labelFingerprint": live["labelFingerprint"]}
        gcp.do("POST", f"{id_}:setResourceLabels", body)

    def delete(self, call: Call, before: State) -> None:
        if before.inputs.get("deletionProtection", True):
            raise PluginError(
                f"{call.name} has deletionProtection: set it to false, run `pulumi up`, then delete"
                " the cluster"
            )
        super().delete(call, before)
