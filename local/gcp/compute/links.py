"""Compute names resources by links, of which clients may leave out the beginning."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Any

from clickhouse_byoc.local.gcp.call import Call
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import ApiError, invalid
from clickhouse_byoc.local.gcp.store import Entry, Store

ROOT = "https://www.googleapis.com/compute/v1/"

LINKS = {
    "compute.addresses": ("network", "subnetwork"),
    "compute.firewalls": ("network",),
    "compute.forwardingRules": (
        *("network", "subnetwork", "backendService", "target", "IPAddress"),
    ),
    "compute.globalAddresses": ("network",),
    "compute.globalForwardingRules": ("network", "subnetwork", "target", "IPAddress"),
    "compute.regionBackendServices": ("network", "healthChecks"),
    "compute.routers": ("network", "nats.natIps", "nats.drainNatIps", "nats.subnetworks.name"),
    "compute.routes": ("network", "nextHopIlb"),
    "compute.serviceAttachments": ("targetService", "natSubnets"),
    "compute.subnetworks": ("network",),
    "container.projects.locations.clusters": ("networkConfig.network", "networkConfig.subnetwork"),
}
"""Fields that name other resources; what is named cannot be deleted."""


def link(path: str) -> str:
    return ROOT + path


def path_of(value: str) -> str:
    """`projects/...` of a link in any of the forms that Google accepts."""
    found = value.find("projects/")
    return value[found:] if found >= 0 else value


def full_path(call: Call, value: str) -> str:
    """Works like `path_of`, but also for a link that begins at its region or with `global`."""
    path = path_of(value)
    return path if path.startswith("projects/") else f"projects/{call.project}/{path}"


def change_texts(value: Any, field: str, change: Callable[[str], str]) -> None:
    """Change the texts at a path of fields, in place and through lists."""
    name, _, rest = field.partition(".")
    for document in value if isinstance(value, list) else [value]:
        held = document.get(name)
        if held is None:
            continue
        if rest:
            change_texts(held, rest, change)
        else:
            document[name] = [*map(change, held)] if isinstance(held, list) else change(held)


def texts(value: Any, field: str) -> Iterator[str]:
    name, _, rest = field.partition(".")
    for document in value if isinstance(value, list) else [value]:
        held = document.get(name) or []
        if rest:
            yield from texts(held, rest)
        else:
            yield from held if isinstance(held, list) else [held]


def resolve(call: Call, collection: str, document: Document) -> None:
    """Make every link whole. What it names must exist."""

    def resolve_link(value: str) -> str:
        if "/" not in value:
            return value  # an address, or a name that the kind itself knows
        path = full_path(call, value)
        find_ready(call.store, path)
        return link(path)

    for field in LINKS.get(collection, ()):
        change_texts(document, field, resolve_link)


def find_ready(store: Store, path: str) -> Entry:
    found = store.find(f"compute/{path}")
    if found is None:
        raise ApiError(404, f"The resource '{path}' was not found")
    if found.ready_at > store.clock():
        raise invalid(f"The resource '{path}' is not ready", "resourceNotReady")
    return found


def users(store: Store, path: str) -> Iterator[Entry]:
    """Resources that name this one."""
    for entry in store.all():
        for field in LINKS.get(entry.collection, ()):
            if any(path_of(text) == path for text in texts(entry.document, field)):
                yield entry
                break
