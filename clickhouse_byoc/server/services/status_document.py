"""A service's replicas, its last change and its warehouse. The cloud's API has no such document."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import asdict

from pydantic.alias_generators import to_camel

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.limits import UNIT_GIB
from clickhouse_byoc.contract.moments import moment_from
from clickhouse_byoc.contract.problems import problems_in
from clickhouse_byoc.operations.services.estimates import duration_of_new_replicas
from clickhouse_byoc.operations.services.view import ReplicaView, service_view
from clickhouse_byoc.server.clusters.clusters import KnownService
from clickhouse_byoc.server.services.rendered_services import RenderedService
from clickhouse_byoc.server.services.scaling_document import duration_document
from clickhouse_byoc.warehouses.lifecycle.data_status import data_from

MEMBER_FIELDS = ("id", "name", "state", "isPrimary", "isReadonly", "progress")


def status_document(service: KnownService, members: Iterable[RenderedService]) -> Document:
    """`members` are the services of its warehouse that the caller may see."""
    view, status = service_view(service.document), service.status
    duration = duration_of_new_replicas(service.spec, service.warehouse)
    asleep, pending = view.condition("Asleep"), view.condition("UpToDate")
    return {
        "phase": view.phase,
        "since": status.get("since"),
        "replicas": [replica_document(each) for each in view.replicas],
        "lastChange": last_change(status),
        "newReplicas": duration_document(duration) if duration else None,
        "lastStartSeconds": status.get("lastStartSeconds"),
        "awakeReason": asleep.reason if asleep and asleep.status == "False" else None,
        "pendingUpdate": pending.message if pending and pending.status == "False" else None,
        "problems": problem_documents(service),
        "warehouse": warehouse_document(service, members),
        "lastSeenAt": None if service.state.is_current else service.state.seen_at,
    }


def problem_documents(service: KnownService) -> list[Document]:
    """Returns the service's problems, then its warehouse's. Start-up waits count as progress."""
    statuses = (service.status, (service.warehouse or {}).get("status") or {})
    found = (each for status in statuses for each in problems_in(status) if not each.starting)
    return [
        {"condition": each.condition, "reason": each.reason, "message": each.message}
        for each in {each.message: each for each in found}.values()
    ]


def replica_document(replica: ReplicaView) -> Document:
    gib, copy = replica.memory_gib, replica.copy
    return {
        "id": replica.rid,
        "phase": replica.phase,
        "serving": replica.serving,
        "memoryGb": gib,
        "cpuCores": gib // UNIT_GIB if gib else None,
        "reason": replica.reason or None,
        "copyProgress": {to_camel(name): each for name, each in asdict(copy).items()}
        if copy
        else None,
    }


def last_change(status: Document) -> Document | None:
    """Returns None unless the service has been ready ever since the change began.

    A wake-up or a recovery continues the operation before it, whose times then mean nothing.
    """
    op = status.get("op") or {}
    ready = (each for each in status.get("conditions") or () if each["type"] == "Ready")
    ready_since = next((c.get("lastTransitionTime") for c in ready if c["status"] == "True"), None)
    if not (ready_since and op.get("started") and op.get("finished")):
        return None
    started, ended = moment_from(op["started"]), moment_from(op["finished"])
    if moment_from(ready_since) > started:
        return None
    return {"seconds": (ended - started).total_seconds(), "endedAt": ended}


def warehouse_document(service: KnownService, members: Iterable[RenderedService]) -> Document:
    data = data_from((service.warehouse or {}).get("status") or {})
    ordered = sorted(members, key=lambda each: (not each.spec.is_primary, each.spec.shown_name))
    return {
        "name": service.warehouse_name,
        "dataBytes": data.size.bytes if data else None,
        "services": [{name: each.document[name] for name in MEMBER_FIELDS} for each in ordered],
    }
