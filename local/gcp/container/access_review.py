"""The API server's webhook for what its own roles do not allow: GKE then asks IAM."""

from __future__ import annotations

from functools import cache

from clickhouse_byoc.local.gcp.access.permissions import all_permissions
from clickhouse_byoc.local.gcp.container.clusters import CLUSTERS
from clickhouse_byoc.local.gcp.container.token_review import MEMBER, may
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.store import Store

VERBS = {"patch": "update", "watch": "list", "deletecollection": "delete"}
SUBRESOURCES = {"log": "getLogs", "eviction": "evict", "portforward": "portForward"}


def access_review(store: Store, review: Document) -> Document:
    return {
        "apiVersion": review.get("apiVersion", "authorization.k8s.io/v1"),
        "kind": "SubjectAccessReview",
        "status": {"allowed": is_allowed(store, review.get("spec", {}))},
    }


def is_allowed(store: Store, spec: Document) -> bool:
    members, asked = (spec.get("extra") or {}).get(MEMBER), spec.get("resourceAttributes")
    if not members or not asked:
        return False
    return any(
        may(store, members[0], permission(asked), each.name) for each in store.entries_of(CLUSTERS)
    )


def permission(asked: Document) -> str:
    group, part = asked.get("group", ""), asked.get("subresource", "")
    is_built_in = "." not in group or group.endswith(".k8s.io")
    kind = kinds().get(asked["resource"]) if is_built_in else None
    verb = VERBS.get(asked["verb"], asked["verb"])
    if part in ("status", "scale"):
        verb += part.capitalize()
    elif part:
        verb = SUBRESOURCES.get(part, part)
    return f"container.{kind or 'thirdPartyObjects'}.{verb}"


@cache
def kinds() -> dict[str, str]:
    """IAM's names of resources, by those of Kubernetes."""
    names = (each.split(".")[1] for each in all_permissions() if each.startswith("container."))
    return {name.lower(): name for name in names}
