"""The instance groups behind a node pool, one in each zone: they know how many nodes there are."""

from __future__ import annotations

from clickhouse_byoc.local.gcp.call import Call
from clickhouse_byoc.local.gcp.compute import listing
from clickhouse_byoc.local.gcp.compute.links import link, path_of
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import ApiError

COLLECTION = "compute.instanceGroupManagers"


def make_groups(call: Call, pool: Document, size: int) -> None:
    for url in pool["instanceGroupUrls"]:
        path = path_of(url)
        name = path.rpartition("/")[2]
        document = {
            "baseInstanceName": name.removesuffix("-grp"),
            "creationTimestamp": call.store.now(),
            "currentActions": {"none": size},
            "id": call.store.new_id(),
            "instanceGroup": url.replace("instanceGroupManagers", "instanceGroups"),
            "kind": "compute#instanceGroupManager",
            "name": name,
            "selfLink": url,
            "status": {"isStable": True},
            "targetSize": size,
            "zone": link("/".join(path.split("/")[:4])),
        }
        call.store.add(f"compute/{path}", COLLECTION, document, call.done_at())


def remove_groups(call: Call, pool: Document) -> None:
    for url in pool["instanceGroupUrls"]:
        call.store.remove(f"compute/{path_of(url)}", call.done_at())


def nodes_of(call: Call, pool: Document) -> int:
    groups = (call.store.find(f"compute/{path_of(url)}") for url in pool["instanceGroupUrls"])
    return sum(group.document["targetSize"] for group in groups if group)


def get(call: Call) -> Document:
    found = call.entry()
    if found is None:
        raise ApiError(404, f"The resource '{call.resource}' was not found")
    return found.document


def list_groups(call: Call) -> Document:
    return listing.list_collection(call, COLLECTION, "instanceGroupManager")
