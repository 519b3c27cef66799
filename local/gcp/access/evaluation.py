"""Whether policies give somebody a permission on a resource."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import Any

from clickhouse_byoc.local.gcp.access.expressions import holds
from clickhouse_byoc.local.gcp.access.permissions import of_role
from clickhouse_byoc.local.gcp.access.policies import policy
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.store import Store

BASIC = {f"project{name}": f"roles/{name.lower()}" for name in ("Editor", "Owner", "Viewer")}
"""Members of bucket policies that stand for all who have a role on the project."""
KUBERNETES_ACCOUNT = re.compile(
    r"^principal://.*/([^/]+\.svc\.id\.goog)/subject/ns/([^/]+)/sa/([^/]+)$"
)
WITHOUT_ATTRIBUTES = frozenset({"iam", "iamcredentials", "serviceusage"})
"""Services whose resources conditions cannot tell apart.
https://cloud.google.com/iam/docs/conditions-resource-attributes"""


@dataclass(frozen=True, kw_only=True)
class Need:
    """A permission on a resource by its name in the store. `attributes` are what conditions may ask
    about the call besides."""

    permission: str
    resource: str
    attributes: Mapping[str, Any] = field(default_factory=dict)


def is_allowed(store: Store, member: str, need: Need) -> bool:
    context = {
        "resource": resource_attributes(need.resource),
        "request": {"time": datetime.fromtimestamp(store.clock(), UTC)},
        **need.attributes,
    }
    for name in holders(store, need.resource):
        for binding in policy(store, name).get("bindings", ()):
            if not any(matches_member(store, held, member) for held in binding["members"]):
                continue
            if need.permission not in permissions_of(store, binding["role"]):
                continue
            condition = binding.get("condition")
            if condition is None or holds(condition["expression"], context):
                return True
    return False


def holders(store: Store, resource: str) -> Iterator[str]:
    """Yields the resource and its ancestors, each of which may have a policy that applies."""
    service, _, path = resource.partition("/")
    if service == "storage":
        bucket = "/".join(path.split("/")[:2])
        yield f"storage/{bucket}"
        found = store.find(f"storage/{bucket}")
        if found:
            yield project_of_number(store, found.document["projectNumber"])
            return
    if service == "iamcredentials":  # its service accounts are those of IAM
        service = "iam"
    parts = path.split("/")
    while len(parts) > 2:
        yield f"{service}/{'/'.join(parts)}"
        parts = parts[:-2] if len(parts) % 2 == 0 else parts[:-1]
    if parts[0] == "projects" and len(parts) > 1:
        yield f"cloudresourcemanager/projects/{parts[1]}"


def project_of_number(store: Store, number: str) -> str:
    for entry in store.entries_of("cloudresourcemanager.projects"):
        if entry.document["projectNumber"] == number:
            return entry.name
    return ""


def permissions_of(store: Store, role: str) -> frozenset[str]:
    if role.startswith("roles/"):
        return of_role(role)
    found = store.find(f"iam/{role}")
    if found is None or found.document.get("deleted") or found.document.get("stage") == "DISABLED":
        return frozenset()
    return frozenset(found.document.get("includedPermissions", ()))


def matches_member(store: Store, held: str, member: str) -> bool:
    if held in (member, short_name(member), "allUsers", "allAuthenticatedUsers"):
        return True
    kind, _, project = held.partition(":")
    if kind in BASIC:
        bindings = policy(store, f"cloudresourcemanager/projects/{project}").get("bindings", ())
        return any(b["role"] == BASIC[kind] and member in b["members"] for b in bindings)
    prefix = held.removesuffix("*").replace("principalSet://", "principal://")
    return held.endswith("/*") and member.startswith(prefix)


def short_name(member: str) -> str:
    """IAM knows a Kubernetes service account by two names.
    https://cloud.google.com/iam/docs/principal-identifiers"""
    return KUBERNETES_ACCOUNT.sub(r"serviceAccount:\1[\2/\3]", member)


def resource_attributes(resource: str) -> Document:
    """Name, service and type as conditions see them."""
    service, _, path = resource.partition("/")
    if service in WITHOUT_ATTRIBUTES:
        return {"name": "", "service": "", "type": ""}
    host = f"{service}.googleapis.com"
    parts = path.split("/")
    if service == "storage" and parts[0] == "b" and len(parts) > 1:
        name = f"projects/_/buckets/{parts[1]}"
        if len(parts) > 3:
            key = "/".join(parts[3:])
            return {"name": f"{name}/objects/{key}", "service": host, "type": f"{host}/Object"}
        return {"name": name, "service": host, "type": f"{host}/Bucket"}
    kind = parts[-2] if len(parts) % 2 == 0 and len(parts) > 1 else parts[-1]
    single = kind.removesuffix("es") if kind.endswith("sses") else kind.removesuffix("s")
    return {"name": path, "service": host, "type": f"{host}/{single[:1].upper()}{single[1:]}"}
