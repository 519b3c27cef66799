"""Workload identity pools and their providers, which map external identities to principals."""

from __future__ import annotations

import re

from clickhouse_byoc.local.gcp.call import Call, Handler
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.errors import ApiError, invalid
from clickhouse_byoc.local.gcp.iam.soft_deletion import apply_update_mask, require_entry
from clickhouse_byoc.local.gcp.store import Store

POOLS = "iam.projects.locations.workloadIdentityPools"
PROVIDERS = f"{POOLS}.providers"
OPERATIONS = "iam.operations"
ID = re.compile(r"[a-z0-9-]{4,32}")
KINDS = ("aws", "oidc", "saml", "x509")
COMMON = frozenset({"description", "disabled", "displayName"})
FIELDS = {
    POOLS: COMMON | {"inlineCertificateIssuanceConfig", "inlineTrustConfig"},
    PROVIDERS: COMMON | {"attributeCondition", "attributeMapping", *KINDS},
}


def add_cluster_pool(store: Store, project: str) -> None:
    """GKE makes it with a project's first cluster that has Workload Identity, and keeps it."""
    pool = f"{project}.svc.id.goog"
    path = f"projects/{project}/locations/global/workloadIdentityPools/{pool}"
    store.add(f"iam/{path}", "iam.clusterPools", {"name": path, "state": "ACTIVE"})


def create(call: Call) -> Document:
    collection = call.method.collection
    parameter = "Provider" if collection == PROVIDERS else ""
    id_ = call.query.get(f"workloadIdentityPool{parameter}Id", "")
    if not ID.fullmatch(id_) or id_.startswith("gcp-"):
        raise invalid(f"Invalid id {id_!r}: 4 to 32 lowercase letters, digits and hyphens.")
    path = f"{call.match.path}/{id_}"
    if call.entry(path):
        raise ApiError(409, "Requested entity already exists")
    if collection == PROVIDERS:
        require_entry(call)
        require_provider(call.body)
    number = call.cloud.projects.number_of(call.project)
    name = path.replace(f"projects/{call.project}/", f"projects/{number}/", 1)
    document = {**call.body, "name": name, "state": "ACTIVE"}
    call.store.add(f"iam/{path}", collection, document, call.done_at())
    return operation(call, path, document)


def require_provider(document: Document) -> None:
    kinds = [kind for kind in KINDS if document.get(kind) is not None]
    if len(kinds) != 1:
        raise invalid(f"Exactly one of {', '.join(KINDS)} must be set.", "badRequest")
    mapping = document.get("attributeMapping") or {}
    if kinds == ["oidc"] and "google.subject" not in mapping:
        raise invalid("The attribute mapping must map google.subject.", "badRequest")
    issuer = (document.get("oidc") or {}).get("issuerUri", "https://")
    if not issuer.startswith("https://"):
        raise invalid(f"The issuer URI must use https, not {issuer!r}.", "badRequest")


def patch(call: Call) -> Document:
    entry = require_entry(call)
    new = apply_update_mask(call, entry.document, frozenset(FIELDS[call.method.collection]))
    if call.method.collection == PROVIDERS:
        require_provider(new)
    entry.document = new
    return operation(call, call.resource, new)


def delete(call: Call) -> Document:
    entry = require_entry(call)
    if entry.document["state"] == "DELETED":
        raise ApiError(404, f"The resource {call.resource} was not found.")
    entry.document = entry.document | {"state": "DELETED"}
    return operation(call, call.resource, entry.document)


def undelete(call: Call) -> Document:
    entry = require_entry(call)
    entry.document = entry.document | {"state": "ACTIVE"}
    return operation(call, call.resource, entry.document)


def list_pools_or_providers(call: Call) -> Document:
    collection = call.method.collection
    field = "workloadIdentityPool" + ("Providers" if collection == PROVIDERS else "s")
    deleted = call.query.get("showDeleted") == "true"
    entries = call.store.entries_of(collection, f"iam/{call.match.path}/")
    shown = [e.document for e in entries if deleted or e.document["state"] != "DELETED"]
    return {field: shown}


def attestation_rules(call: Call) -> Document:
    """Only trust domains have rules. The genuine provider asks for the rules of every pool."""
    require_entry(call)
    return {}


def operation(call: Call, path: str, response: Document) -> Document:
    name = f"{path}/operations/{call.store.new_id()}"
    document = {"name": name, "response": response}
    entry = call.store.add(f"iam/{name}", OPERATIONS, document, call.done_at())
    return entry.document | {"done": entry.ready_at <= call.store.clock()}


def get_operation(call: Call) -> Document:
    entry = require_entry(call)
    return entry.document | {"done": entry.ready_at <= call.store.clock()}


HANDLERS: dict[str, Handler] = {
    f"{collection}.{verb}": handler
    for collection in (POOLS, PROVIDERS)
    for verb, handler in {
        "create": create,
        "get": lambda call: require_entry(call).document,
        "list": list_pools_or_providers,
        "patch": patch,
        "delete": delete,
        "undelete": undelete,
        "operations.get": get_operation,
    }.items()
}
HANDLERS[f"{POOLS}.listAttestationRules"] = attestation_rules
