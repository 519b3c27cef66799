"""Compute's operations: each change is one, and ends after a while."""

from __future__ import annotations

from clickhouse_byoc.local.gcp.call import Answer, Call
from clickhouse_byoc.local.gcp.compute.links import link
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import ApiError
from clickhouse_byoc.local.gcp.store import timestamp

COLLECTION = "compute.operations"


def scope_of(path: str) -> str:
    """`projects/p/regions/r`, `projects/p/zones/z` or `projects/p/global`."""
    parts = path.split("/")
    return "/".join(parts[:3] if parts[2] == "global" else parts[:4])


def begin(call: Call, kind: str, target: str, target_id: str) -> Document:
    """An operation on the resource of a path."""
    id_ = call.store.new_id()
    scope = scope_of(target)
    path = f"{scope}/operations/operation-{id_}"
    now = call.store.now()
    document = {
        "id": id_,
        "insertTime": now,
        "kind": "compute#operation",
        "name": f"operation-{id_}",
        "operationType": kind,
        "selfLink": link(path),
        "startTime": now,
        "targetId": target_id,
        "targetLink": link(target),
        "user": call.caller.partition(":")[2],
    }
    if not scope.endswith("/global"):
        document[scope.split("/")[2].removesuffix("s")] = link(scope)
    entry = call.store.add(f"compute/{path}", COLLECTION, document, call.done_at())
    return with_status(call, entry.document, entry.ready_at)


def with_status(call: Call, document: Document, ready_at: float) -> Document:
    if ready_at > call.store.clock():
        return {**document, "progress": 0, "status": "RUNNING"}
    return {**document, "progress": 100, "status": "DONE", "endTime": timestamp(ready_at)}


def get(call: Call) -> Document:
    entry = call.require_entry()
    return with_status(call, entry.document, entry.ready_at)


def wait(call: Call) -> Answer:
    entry = call.entry()
    if entry is None:
        raise ApiError(404, f"The resource '{call.resource}' was not found")
    left_s = entry.ready_at - call.store.clock()
    return Answer(body=with_status(call, entry.document, entry.ready_at), again_in_s=max(left_s, 0))
