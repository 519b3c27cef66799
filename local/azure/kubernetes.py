"""The API server's webhooks: AKS accepts tokens of Entra ID, and asks Azure's roles about what
the cluster's own roles do not allow."""

from __future__ import annotations

from clickhouse_byoc.local.azure.documents import AzureError, Document, at
from clickhouse_byoc.local.azure.entra import KUBERNETES, Entra
from clickhouse_byoc.local.azure.kinds.clusters import CLUSTERS
from clickhouse_byoc.local.azure.rights import Right, allows, groups_of
from clickhouse_byoc.local.azure.store import Store

VERBS = {
    **dict.fromkeys(("get", "list", "watch"), "read"),
    **dict.fromkeys(("create", "update", "patch"), "write"),
    **dict.fromkeys(("delete", "deletecollection"), "delete"),
}


def token_review(entra: Entra, review: Document) -> Document:
    try:
        principal = entra.verify(at(review, "spec.token", ""), [KUBERNETES])["oid"]
    except AzureError as error:
        return review | {"spec": {}, "status": {"authenticated": False, "error": error.message}}
    groups = groups_of(entra.store, principal)
    profiles = (at(each.properties, "aadProfile") for each in entra.store.of_type(CLUSTERS))
    admins = {group for each in profiles for group in at(each, "adminGroupObjectIDs", ())}
    if admins.intersection(groups):  # AKS binds these groups to cluster-admin
        groups.append("system:masters")
    user = {"username": principal, "groups": groups, "extra": {"oid": [principal]}}
    return review | {"spec": {}, "status": {"authenticated": True, "user": user}}


def access_review(store: Store, review: Document) -> Document:
    spec = review.get("spec", {})
    namespace = at(spec, "resourceAttributes.namespace")
    below = f"/namespaces/{namespace}" if namespace else ""
    is_allowed = any(
        allows(store, oid, Right(action=action(spec), scope=each.id + below, is_data_action=True))
        for oid in at(spec, "extra.oid", ())
        for each in store.of_type(CLUSTERS)
        if at(each.properties, "aadProfile.enableAzureRBAC")
    )
    return review | {"status": {"allowed": is_allowed}}


def action(spec: Document) -> str:
    """The only subresource with its own action is exec."""
    asked = spec.get("resourceAttributes") or spec["nonResourceAttributes"]
    verb = VERBS.get(asked["verb"], f"{asked['verb']}/action")
    if asked.get("subresource") == "exec":
        verb = "exec/action"
    what = (asked.get("group"), asked.get("resource") or asked.get("path", "").strip("/"))
    return "/".join(filter(None, (CLUSTERS, *what, verb)))
