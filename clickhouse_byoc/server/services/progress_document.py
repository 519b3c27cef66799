"""What a service is doing, and how its restore went. The cloud's API has no such fields."""

from __future__ import annotations

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.model import Service
from clickhouse_byoc.operations.backups.view import restore_view
from clickhouse_byoc.operations.services.change_steps import current_change
from clickhouse_byoc.operations.services.copy_progress import describe_slowest
from clickhouse_byoc.operations.services.view import ServiceView
from clickhouse_byoc.server.services.service_state import ServiceState

AT_REST = (ServiceState.IDLE, ServiceState.STOPPING, ServiceState.STOPPED)


def progress_document(service: Service, view: ServiceView, state: ServiceState) -> Document:
    """The state stays `running` during a resize, as clients of the cloud's API expect."""
    wants_replicas = state not in (*AT_REST, ServiceState.TERMINATING)
    sizes = [each.memory_gib for each in view.replicas if each.phase == "Serving"]
    found: Document = {
        "readyReplicas": view.ready_replicas or 0,
        "readyMemoryGb": sorted(filter(None, sizes)),
        "wantedReplicas": view.wanted_replicas if wants_replicas else 0,
        "wantedMemoryGb": service.size.memory_gib,
    }
    if wants_replicas and (change := current_change(view, service.size.memory_gib)):
        found["change"] = {"kind": change.kind, "steps": list(change.steps), "step": change.step}
    return found if state in AT_REST else found | activity(view, state)


def activity(view: ServiceView, state: ServiceState) -> Document:
    """Returns an empty document if the service is as requested."""
    if not view.current:
        return {"reason": "Pending", "message": "the controller has not seen the change yet"}
    accepted, ready, op = view.condition("Accepted"), view.condition("Ready"), view.operation
    if accepted and accepted.status == "False":
        return {"reason": accepted.reason, "message": accepted.message, "failed": True}
    if op and op.state != "Done" and state is not ServiceState.TERMINATING:
        message = op.message + describe_slowest(view.copies)
        found: Document = {"reason": op.reason, "message": message.removeprefix("; ")}
        if op.state in ("Abort", "Failed"):
            found["failed"] = True
        return found | ({"retryAt": op.retry_at.isoformat()} if op.retry_at else {})
    if ready and ready.status == "False":
        found = {"reason": ready.reason, "message": ready.message}
        return found | ({"failed": True} if state is ServiceState.FAILED else {})
    return {}


def restore_document(warehouse: Document) -> Document:
    view = restore_view(warehouse)
    return {
        "state": {"Done": "done", "Failed": "failed"}.get(view.phase, "in_progress"),
        "backup": view.backup,
        "message": view.message,
        "differingTables": list(view.differing),
        "notRestored": list(view.not_restored),
        "inactiveCount": view.inactive_count,
    }
