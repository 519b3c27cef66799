"""Cloud Resource Manager: projects."""

from __future__ import annotations

import re

from clickhouse_byoc.local.gcp.call import Call, Handler
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import ApiError, invalid

PROJECT_ID = re.compile(r"[a-z][a-z0-9-]{4,28}[a-z0-9]")
COLLECTION = "cloudresourcemanager.projects"


def get(call: Call) -> Document:
    found = call.entry()
    if found is None:
        raise ApiError(403, "The caller does not have permission")
    return found.document


def list_projects(call: Call) -> Document:
    return {"projects": [entry.document for entry in call.store.entries_of(COLLECTION)]}


def create(call: Call) -> Document:
    project = call.body.get("projectId", "")
    if not PROJECT_ID.fullmatch(project):
        raise invalid(f"project_id contains invalid characters: {project!r}", "badRequest")
    if call.entry(f"projects/{project}"):
        raise ApiError(409, "Requested entity already exists")
    call.cloud.projects.create(project)
    given: Document = {
        name: call.body[name] for name in ("labels", "name", "parent") if name in call.body
    }
    created = call.store.entries[f"cloudresourcemanager/projects/{project}"]
    created.document |= given
    name = f"operations/cp.{call.store.new_id()}"
    document = {"done": True, "name": name, "response": created.document}
    return call.store.add(f"cloudresourcemanager/{name}", "operations", document).document


def update(call: Call) -> Document:
    get(call)
    entry = call.require_entry()
    changed: Document = {k: call.body[k] for k in ("labels", "name", "parent") if k in call.body}
    entry.document = entry.document | changed
    return entry.document


def delete(call: Call) -> Document:
    """The project can be restored for thirty days."""
    get(call)
    entry = call.require_entry()
    entry.document = entry.document | {"lifecycleState": "DELETE_REQUESTED"}
    return {}


HANDLERS: dict[str, Handler] = {
    "cloudresourcemanager.operations.get": lambda call: call.require_entry().document,
    "cloudresourcemanager.projects.create": create,
    "cloudresourcemanager.projects.delete": delete,
    "cloudresourcemanager.projects.get": get,
    "cloudresourcemanager.projects.list": list_projects,
    "cloudresourcemanager.projects.update": update,
}
