"""GKE's operations. While one runs on a cluster, others are refused."""

from __future__ import annotations

from clickhouse_byoc.local.gcp.call import Call
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import failed_precondition
from clickhouse_byoc.local.gcp.store import timestamp

COLLECTION = "container.projects.locations.operations"
ROOT = "https://container.googleapis.com/v1/"


def response_path(path: str) -> str:
    """GKE writes `zones` for clusters in one zone."""
    parts = path.split("/")
    if parts[2:3] == ["locations"] and parts[3].count("-") == 2:
        parts[2] = "zones"
    return "/".join(parts)


def begin(call: Call, kind: str, target: str) -> Document:
    name = f"operation-{call.store.new_id()}"
    place = "/".join(target.split("/")[:4])
    document = {
        "name": name,
        "operationType": kind,
        "selfLink": ROOT + response_path(f"{place}/operations/{name}"),
        "startTime": call.store.now(),
        "targetLink": ROOT + response_path(target),
        "zone": call.location,
    }
    entry = call.store.add(
        f"container/{place}/operations/{name}", COLLECTION, document, call.done_at()
    )
    return with_status(call, entry.document, entry.ready_at)


def with_status(call: Call, document: Document, ready_at: float) -> Document:
    if ready_at > call.store.clock():
        return {**document, "status": "RUNNING"}
    return {**document, "status": "DONE", "endTime": timestamp(ready_at)}


def get(call: Call) -> Document:
    entry = call.require_entry(f"Not found: {call.resource}.")
    return with_status(call, entry.document, entry.ready_at)


def list_operations(call: Call) -> Document:
    entries = call.store.entries_of(COLLECTION, f"container/{call.match.path}/")
    return {"operations": [with_status(call, entry.document, entry.ready_at) for entry in entries]}


def require_idle(call: Call, cluster: str) -> None:
    for entry in call.store.entries_of(COLLECTION):
        target = entry.document["targetLink"]
        if entry.ready_at > call.store.clock() and target == ROOT + response_path(cluster):
            name = entry.document["name"]
            raise failed_precondition(f"Cluster is running incompatible operation {name}.")
