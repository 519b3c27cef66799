"""What all kinds of Compute resources share: creation, reading, changes and deletion."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from clickhouse_byoc.local.gcp.call import Call, Handler
from clickhouse_byoc.local.gcp.compute.links import link, resolve, users
from clickhouse_byoc.local.gcp.compute.listing import aggregated_list, list_collection
from clickhouse_byoc.local.gcp.compute.operations import begin, scope_of
from clickhouse_byoc.local.gcp.discovery import Document, service
from clickhouse_byoc.local.gcp.errors import ApiError, invalid
from clickhouse_byoc.local.gcp.store import fingerprint, merge_patch

Check = Callable[[Call, Document, Document], None]


def no_check(call: Call, new: Document, old: Document) -> None:
    """The default check, which accepts everything."""


@dataclass(frozen=True, kw_only=True)
class Kind:
    """`changeable` are the fields that a patch may change; `fill` completes and refuses, at
    creation (without an old document) and at each change."""

    collection: str
    noun: str
    changeable: frozenset[str] = frozenset()
    defaults: Mapping[str, Any] = field(default_factory=dict)
    fill: Check = no_check
    after_insert: Callable[[Call, str, Document], None] = lambda call, path, document: None
    """This runs after creation, and adds the resources that Google creates implicitly."""
    before_delete: Callable[[Call, str], None] = lambda call, path: None
    has_fingerprint: bool = False
    labelled: bool = False

    def handlers(self) -> dict[str, Handler]:
        found: dict[str, Handler] = {
            "insert": self.insert,
            "get": self.get,
            "list": lambda call: list_collection(call, self.collection, self.noun),
            "aggregatedList": lambda call: aggregated_list(call, self.collection, self.noun),
            "delete": self.delete,
        }
        if self.changeable:
            found |= {"patch": self.patch, "update": self.patch}
        if self.labelled:
            found["setLabels"] = self.set_labels
        return {f"{self.collection}.{verb}": handler for verb, handler in found.items()}

    def insert(self, call: Call) -> Document:
        document = {**self.defaults, **call.body}
        path = f"{call.match.path}/{document['name']}"
        if call.entry(path):
            raise ApiError(409, f"The resource '{path}' already exists")
        require_place(call, path)
        document |= {
            "creationTimestamp": call.store.now(),
            "id": call.store.new_id(),
            "kind": f"compute#{self.noun}",
            "selfLink": link(path),
        }
        scope = scope_of(path)
        if not scope.endswith("/global"):
            document[scope.split("/")[2].removesuffix("s")] = link(scope)
        resolve(call, self.collection, document)
        self.hold(call, path, document)
        return begin(call, "insert", path, document["id"])

    def hold(self, call: Call, path: str, document: Document) -> None:
        """Completes and stores a new resource, whose links are already absolute."""
        self.fill(call, document, {})
        self.mark(document)
        call.store.add(f"compute/{path}", self.collection, document, call.done_at())
        self.after_insert(call, path, document)

    def mark(self, document: Document) -> None:
        if self.has_fingerprint:
            document["fingerprint"] = fingerprint(document)
        if self.labelled:
            document["labelFingerprint"] = fingerprint(document.get("labels", {}))

    def get(self, call: Call) -> Document:
        return call.require_entry().document

    def patch(self, call: Call) -> Document:
        entry = call.require_entry()
        old, body = entry.document, dict(call.body)
        if self.has_fingerprint:
            require_fingerprint(body.pop("fingerprint", None), old["fingerprint"])
        new = (
            merge_patch(old, body)
            if call.method.http == "PATCH"
            else {**fields_kept_on_replace(old), **body}
        )
        resolve(call, self.collection, new)
        for name in new.keys() | old.keys():
            if new.get(name) != old.get(name) and name not in self.changeable:
                raise invalid(
                    f"Invalid value for field 'resource.{name}': '{new.get(name)}'."
                    f" The field cannot be changed."
                )
        return self.change(call, new, "patch")

    def change(self, call: Call, new: Document, operation: str) -> Document:
        """Replaces the stored document with the new one."""
        entry = call.require_entry()
        self.fill(call, new, entry.document)
        self.mark(new)
        entry.document = new
        return begin(call, operation, call.resource, new["id"])

    def set_labels(self, call: Call) -> Document:
        old = call.require_entry().document
        if call.body.get("labelFingerprint") != old["labelFingerprint"]:
            raise ApiError(412, "Labels fingerprint either invalid or resource labels have changed")
        return self.change(call, {**old, "labels": call.body.get("labels", {})}, "setLabels")

    def delete(self, call: Call) -> Document:
        entry = call.require_entry()
        for user in users(call.store, call.resource):
            if self.is_owned(user.document, entry.document):
                continue
            raise invalid(
                f"The {self.noun} resource '{call.resource}' is already being used by"
                f" '{user.name.partition('/')[2]}'",
                "resourceInUseByAnotherResource",
            )
        self.before_delete(call, call.resource)
        call.store.remove(entry.name, call.done_at())
        return begin(call, "delete", call.resource, entry.document["id"])

    def is_owned(self, user: Document, document: Document) -> bool:
        """Whether Google creates and deletes `user` together with this resource."""
        if self.noun != "network":
            return False
        if user["kind"] == "compute#route":
            return str(user["name"]).startswith("default-route-")
        return bool(user["kind"] == "compute#subnetwork" and document.get("autoCreateSubnetworks"))


def fields_kept_on_replace(old: Document) -> Document:
    kept = ("creationTimestamp", "id", "kind", "name", "region", "selfLink", "zone")
    return {name: old[name] for name in kept if name in old}


def require_fingerprint(given: str | None, current: str) -> None:
    if given is None:
        raise invalid("Required field 'resource.fingerprint' not specified", "required")
    if given != current:
        raise ApiError(412, "Invalid fingerprint.")


def require_place(call: Call, path: str) -> None:
    """The region or zone must be one of Google's."""
    parts = path.split("/")
    region = parts[3] if parts[2] == "regions" else parts[3][:-2] if parts[2] == "zones" else None
    if region is not None and region not in service("compute").regions:
        raise invalid(f"Invalid value for field 'region': '{region}'. Unknown region.")
