"""Buckets."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any, Final
from urllib.parse import quote

from clickhouse_byoc.local.plugins.gcp.api import Gcp
from clickhouse_byoc.local.plugins.gcp.mapping import Document, Names, take
from clickhouse_byoc.local.plugins.gcp.resource import GcpResource
from clickhouse_byoc.local.plugins.gcp.schemas import Rules
from clickhouse_byoc.local.plugins.provider import AutoName, PluginError, Props

LIVE: Final = {"ARCHIVED": False, "LIVE": True}


class Bucket(GcpResource):
    type_name = "gcp:storage/bucket:Bucket"
    service = "storage"
    path = "{name}"
    names = Names(
        renamed={
            "cors.maxAgeSeconds": "maxAgeSeconds",
            "cors.methods": "method",
            "cors.origins": "origin",
            "cors.responseHeaders": "responseHeader",
            "lifecycleRules": "lifecycle.rule",
            "lifecycleRules.condition.matchesPrefixes": "matchesPrefix",
            "lifecycleRules.condition.matchesStorageClasses": "matchesStorageClass",
            "lifecycleRules.condition.matchesSuffixes": "matchesSuffix",
            "lifecycleRules.condition.sendAgeIfZero": "",
            "lifecycleRules.condition.sendDaysSinceCustomTimeIfZero": "",
            "lifecycleRules.condition.sendDaysSinceNoncurrentTimeIfZero": "",
            "lifecycleRules.condition.sendNumNewerVersionsIfZero": "",
            "lifecycleRules.condition.withState": "isLive",
            "publicAccessPrevention": "iamConfiguration.publicAccessPrevention",
            "requesterPays": "billing.requesterPays",
            "uniformBucketLevelAccess": "iamConfiguration.uniformBucketLevelAccess.enabled",
        }
    )
    labels = "labels"
    own = ("enableObjectRetention", "forceDestroy", "project", "url")
    rules = Rules(
        replaces=(
            *("customPlacementConfig", "enableObjectRetention", "hierarchicalNamespace"),
            *("location", "name", "project"),
        ),
        any_case=("location",),
        filled_in=("softDeletePolicy.effectiveTime",),
        defaults={"storageClass": "STANDARD"},
        auto_name=AutoName(max_length=63, lower_case=True),
        volatile=("updated",),
    )

    def document(self, props: Props) -> Document:
        document = super().document(props)
        for rule in take(document, ["lifecycle", "rule"]) or ():
            state = rule.get("condition", {}).pop("isLive", None)
            if state in LIVE:
                rule["condition"]["isLive"] = LIVE[state]
        retention = document.get("retentionPolicy")
        if retention:
            retention.pop("isLocked", None)
        return document

    def make(self, gcp: Gcp, props: Props, document: Document) -> Document:
        return gcp.send("POST", "b", document, project=props["project"])

    def placed(self, props: Props) -> Props:
        found = super().placed(props)
        return (
            found | {"location": str(found["location"]).upper()} if "location" in found else found
        )

    def finish(self, gcp: Gcp, id_: str, props: Props) -> None:
        if (props.get("retentionPolicy") or {}).get("isLocked"):
            live = gcp.get(f"b/{id_}")
            gcp.send(
                "POST", f"b/{id_}/lockRetentionPolicy", ifMetagenerationMatch=live["metageneration"]
            )

    def find(self, gcp: Gcp, id_: str, known: Props) -> Document | None:
        return gcp.find(f"b/{id_}")

    def outputs(self, id_: str, found: Document, known: Props) -> Props:
        told = super().outputs(id_, found, known)
        for rule in told.get("lifecycleRules", ()):
            state = rule.get("condition", {}).get("withState")
            if state is not None:
                rule["condition"]["withState"] = "LIVE" if state == "TRUE" else "ARCHIVED"
        retention = told.get("retentionPolicy")
        if retention:
            retention.setdefault("isLocked", False)
        return told | {"url": f"gs://{id_}"}

    def change(
        self, gcp: Gcp, id_: str, changed: Collection[str], inputs: Props, live: Document
    ) -> None:
        gcp.send("PATCH", f"b/{id_}", self.document({name: inputs.get(name) for name in changed}))
        if "retentionPolicy" in changed:
            self.finish(gcp, id_, inputs)

    def change_labels(self, gcp: Gcp, id_: str, labels: Mapping[str, str], live: Document) -> None:
        wanted: dict[str, Any] = dict.fromkeys(live.get("labels", {}))
        gcp.send("PATCH", f"b/{id_}", {"labels": wanted | dict(labels)})

    def remove(self, gcp: Gcp, id_: str, known: Props) -> None:
        page = gcp.get(f"b/{id_}/o", versions="true")
        objects = list(page.get("items", ()))
        while token := page.get("nextPageToken"):
            page = gcp.get(f"b/{id_}/o", versions="true", pageToken=token)
            objects += page.get("items", ())
        if objects and not known.get("forceDestroy"):
            raise PluginError(f"the bucket {id_} has objects: set forceDestroy to delete them too")
        for item in objects:
            path = f"b/{id_}/o/{quote(item['name'], safe='')}"
            gcp.send("DELETE", path, generation=item["generation"])
        gcp.send("DELETE", f"b/{id_}")
