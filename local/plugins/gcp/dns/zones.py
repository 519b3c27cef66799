"""Managed zones and their record sets."""

from __future__ import annotations

from collections.abc import Collection, Mapping

from clickhouse_byoc.local.plugins.gcp.api import Gcp
from clickhouse_byoc.local.plugins.gcp.links import last
from clickhouse_byoc.local.plugins.gcp.mapping import Document, Names
from clickhouse_byoc.local.plugins.gcp.resource import NAME, GcpResource
from clickhouse_byoc.local.plugins.gcp.schemas import Rules
from clickhouse_byoc.local.plugins.provider import Props

FIELDS = ("name", "routingPolicy", "rrdatas", "ttl", "type")
OWN = ("NS", "SOA")


class ManagedZone(GcpResource):
    type_name = "gcp:dns/managedZone:ManagedZone"
    service = "dns"
    path = "projects/{project}/managedZones/{name}"
    names = Names(renamed={"managedZoneId": "id"})
    labels = "labels"
    own = ("forceDestroy", "reverseLookup")
    rules = Rules(
        replaces=("dnsName", "name", "project", "visibility"),
        links=("privateVisibilityConfig.networks.networkUrl",),
        defaults={"description": "Managed by Pulumi", "visibility": "public"},
        auto_name=NAME,
    )

    def change_labels(self, gcp: Gcp, id_: str, labels: Mapping[str, str], live: Document) -> None:
        wanted = dict.fromkeys(live.get("labels", {})) | dict(labels)
        gcp.send("PATCH", id_, {"labels": wanted})

    def remove(self, gcp: Gcp, id_: str, known: Props) -> None:
        if known.get("forceDestroy"):
            records = gcp.get(f"{id_}/rrsets").get("rrsets", ())
            if gone := [record for record in records if record["type"] not in OWN]:
                gcp.send("POST", f"{id_}/changes", {"deletions": gone})
        gcp.send("DELETE", id_)


class RecordSet(GcpResource):
    type_name = "gcp:dns/recordSet:RecordSet"
    service = "dns"
    path = "projects/{project}/managedZones/{managedZone}/rrsets/{name}/{type}"
    names = Names(
        renamed={
            "routingPolicy.geos": "geo.items",
            "routingPolicy.primaryBackup.backupGeos": "backupGeoTargets.items",
            "routingPolicy.primaryBackup.primary": "primaryTargets",
            "routingPolicy.wrrs": "wrr.items",
        }
    )
    own = ("managedZone",)
    rules = Rules(
        replaces=("managedZone", "name", "project"), links=("managedZone",), unordered=("rrdatas",)
    )

    def placed(self, props: Props) -> Props:
        found = super().placed(props)
        return found | {"managedZone": last(str(found["managedZone"]))}

    def zone(self, id_: str) -> str:
        return id_.partition("/rrsets/")[0]

    def submit(self, gcp: Gcp, id_: str, change: Document) -> None:
        changes = f"{self.zone(id_)}/changes"
        path = f"{changes}/{gcp.send('POST', changes, change)['id']}"
        gcp.until(lambda: gcp.get(path)["status"] == "done" or None, "waiting for the DNS change")

    def make(self, gcp: Gcp, props: Props, document: Document) -> Document:
        self.submit(gcp, self.address(props), {"additions": [document]})
        return {}

    def find(self, gcp: Gcp, id_: str, known: Props) -> Document | None:
        name, kind = id_.partition("/rrsets/")[2].split("/")
        found = gcp.find(f"{self.zone(id_)}/rrsets", name=name, type=kind) or {}
        return next(iter(found.get("rrsets", ())), None)

    def change(
        self, gcp: Gcp, id_: str, changed: Collection[str], inputs: Props, live: Document
    ) -> None:
        old = {name: live[name] for name in FIELDS if name in live}
        body = {"additions": [self.document(inputs)], "deletions": [old]}
        self.submit(gcp, id_, body)

    def remove(self, gcp: Gcp, id_: str, known: Props) -> None:
        live = self.find(gcp, id_, known)
        if live is not None:
            old = {name: live[name] for name in FIELDS if name in live}
            self.submit(gcp, id_, {"deletions": [old]})
