"""Roles: predefined ones, and custom ones of a project."""

from __future__ import annotations

import re

from clickhouse_byoc.local.gcp.access.permissions import all_permissions, is_role, of_role
from clickhouse_byoc.local.gcp.call import Call, Handler
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import ApiError, failed_precondition, invalid
from clickhouse_byoc.local.gcp.iam.soft_deletion import apply_update_mask, require_entry
from clickhouse_byoc.local.gcp.store import fingerprint

COLLECTION = "iam.projects.roles"
ROLE_ID = re.compile(r"[a-zA-Z0-9_.]{3,64}")
FIELDS = frozenset({"description", "includedPermissions", "stage", "title"})
NOT_IN_PROJECTS = frozenset({"resourcemanager.projects.list"})
"""Permissions that only roles of an organization can have."""

MAX_PERMISSIONS = 3000


def require_permissions(document: Document) -> None:
    wanted = document.get("includedPermissions", [])
    if len(wanted) > MAX_PERMISSIONS:
        raise invalid(f"A role has at most {MAX_PERMISSIONS} permissions.", "badRequest")
    for permission in wanted:
        if permission not in all_permissions() or permission in NOT_IN_PROJECTS:
            raise invalid(f"Permission {permission} is not valid.", "badRequest")


def create(call: Call) -> Document:
    id_, given = call.body.get("roleId", ""), call.body.get("role") or {}
    if not ROLE_ID.fullmatch(id_):
        raise invalid(f"The role_id {id_!r} must match [a-zA-Z0-9_.]{{3,64}}.", "badRequest")
    path = f"{call.match.path}/{id_}"
    old = call.entry(path)
    if old and old.document.get("deleted"):
        raise failed_precondition(
            f"You can't create a role_id ({id_}) which has been marked for deletion."
        )
    if old:
        raise ApiError(409, f"A role named {id_} in projects/{call.project} already exists.")
    require_permissions(given)
    document = {"stage": "ALPHA", **given, "name": path}
    document["etag"] = fingerprint(document)
    return call.store.add(f"iam/{path}", COLLECTION, document).document


def patch(call: Call) -> Document:
    entry = require_entry(call)
    if call.body.get("etag", entry.document["etag"]) != entry.document["etag"]:
        raise ApiError(409, "There were concurrent role changes.", status="ABORTED")
    new = apply_update_mask(call, entry.document, FIELDS)
    require_permissions(new)
    entry.document = new | {"etag": fingerprint(new)}
    return entry.document


def delete(call: Call) -> Document:
    entry = require_entry(call)
    entry.document = entry.document | {"deleted": True}
    return entry.document


def undelete(call: Call) -> Document:
    entry = require_entry(call)
    if not entry.document.get("deleted"):
        raise failed_precondition("The role is not deleted.")
    entry.document = {k: v for k, v in entry.document.items() if k != "deleted"}
    return entry.document


def list_roles(call: Call) -> Document:
    deleted = call.query.get("showDeleted") == "true"
    entries = call.store.entries_of(COLLECTION, f"iam/{call.match.path}/")
    return {"roles": [e.document for e in entries if deleted or not e.document.get("deleted")]}


def get_predefined_role(call: Call) -> Document:
    if not is_role(call.resource):
        raise ApiError(404, f"The role named {call.resource} was not found.")
    return {"includedPermissions": sorted(of_role(call.resource)), "name": call.resource}


HANDLERS: dict[str, Handler] = {
    "iam.roles.get": get_predefined_role,
    f"{COLLECTION}.create": create,
    f"{COLLECTION}.get": lambda call: require_entry(call).document,
    f"{COLLECTION}.list": list_roles,
    f"{COLLECTION}.patch": patch,
    f"{COLLECTION}.delete": delete,
    f"{COLLECTION}.undelete": undelete,
}
