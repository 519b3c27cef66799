"""Requests to Resource Manager that are not about one resource."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING

from clickhouse_byoc.local.azure import capacity, resources
from clickhouse_byoc.local.azure.documents import GROUPS, Document, require, same
from clickhouse_byoc.local.azure.kinds.vaults import VAULTS, deleted_vaults
from clickhouse_byoc.local.azure.rights import Right, has_right, permissions_at
from clickhouse_byoc.local.azure.store import Store

if TYPE_CHECKING:
    from clickhouse_byoc.local.azure.manager import Request

NAMESPACES = sorted({kind.type.partition("/")[0] for kind in resources.KINDS.values()})
OF_SUBSCRIPTION = r"/subscriptions/[^/]+"
IN_REGION = r"locations/(?P<region>\w+)"


@dataclass(frozen=True, kw_only=True)
class Lookup:
    action: str
    """This is empty if any role will do."""
    answer: Callable[..., Document]


LOOKUPS: dict[str, Lookup] = {}


def lookup(
    method: str, path: str, action: str = ""
) -> Callable[[Callable[..., Document]], Callable[..., Document]]:
    """Groups of the pattern become arguments. `scope` is the subscription unless it is a group."""

    def register(answer: Callable[..., Document]) -> Callable[..., Document]:
        start = "" if path.startswith("(?P<scope>") else OF_SUBSCRIPTION
        LOOKUPS[f"{method} {start}{path}"] = Lookup(action=action, answer=answer)
        return answer

    return register


@lookup("GET", "")
def subscription(store: Store, request: Request, scope: str) -> Document:
    own = store.get(scope)
    ids = {"subscriptionId": own.path.name, "tenantId": store.settings.tenant}
    return {"displayName": "Local", "state": "Enabled", **ids, **own.body}


@lookup("GET", "/locations")
def locations(store: Store, request: Request, scope: str) -> Document:
    return {"value": capacity.locations()}


@lookup("GET", r"/providers(/(?P<namespace>[\w.]+))?")
def providers(store: Store, request: Request, scope: str, namespace: str | None) -> Document:
    if not namespace:
        return {"value": [providers(store, request, scope, each) for each in NAMESPACES]}
    is_missing = any(same(namespace, each) for each in store.settings.unregistered)
    state = "NotRegistered" if is_missing else "Registered"
    id_ = f"{scope}/providers/{namespace}"
    return {"id": id_, "namespace": namespace, "registrationState": state, "resourceTypes": []}


@lookup("POST", r"/providers/(?P<namespace>[\w.]+)/register", "{namespace}/register/action")
def register(store: Store, request: Request, scope: str, namespace: str) -> Document:
    settings = store.settings
    settings.unregistered = [each for each in settings.unregistered if not same(each, namespace)]
    return providers(store, request, scope, namespace)


@lookup("GET", "/resources")
@lookup(
    "GET",
    rf"(?P<scope>{OF_SUBSCRIPTION}/resourceGroups/[^/]+)/resources",
    f"{GROUPS}/resources/read",
)
def top_resources(store: Store, request: Request, scope: str) -> Document:
    resources.existing(store, scope)
    type_ = request.filter("resourceType")
    keys = ("id", "name", "type", "location", "tags", "sku", "identity")
    return {
        "value": [
            {key: each.body[key] for key in keys if key in each.body}
            for each in store.below(scope)
            if same(each.path.parent, each.path.group)
            and not each.path.type.startswith("Microsoft.Authorization/")
            and (not type_ or same(each.path.type, type_))
            and has_right(
                store, request.caller, Right(action=f"{each.path.type}/read", scope=each.id)
            )
        ]
    }


@lookup("GET", r"(?P<scope>.+)/providers/Microsoft.Authorization/permissions")
def permissions(store: Store, request: Request, scope: str) -> Document:
    resources.existing(store, scope)
    empty: Document = {
        key: [] for key in ("actions", "notActions", "dataActions", "notDataActions")
    }
    return {"value": [empty | each for each in permissions_at(store, request.caller, scope)]}


@lookup(
    "GET",
    r"(?P<scope>.+/(?:privateD|d)nsZones/[^/]+)/(?:all|recordsets)",
    "Microsoft.Network/dnsZones/recordsets/read",
)
def record_sets(store: Store, request: Request, scope: str) -> Document:
    types = f"{resources.existing(store, scope).path.type}/".lower()
    found = (each for each in store.below(scope) if each.path.type.lower().startswith(types))
    return {"value": [each.body for each in found if each.path.type.split("/")[-1].isupper()]}


@lookup("GET", "/providers/Microsoft.Compute/skus", "Microsoft.Compute/skus/read")
def skus(store: Store, request: Request, scope: str) -> Document:
    wanted = request.filter("location").lower()
    regions = [each for each in capacity.REGIONS if wanted in ("", each)]
    sizes = capacity.SIZES.values()
    machines = [capacity.sku(store, size, region) for region in regions for size in sizes]
    return {"value": [*machines, *(each for r in regions for each in capacity.disk_skus(r))]}


@lookup(
    "POST",
    "/providers/Microsoft.PolicyInsights/checkPolicyRestrictions",
    "Microsoft.PolicyInsights/checkPolicyRestrictions/action",
)
def policy_restrictions(store: Store, request: Request, scope: str) -> Document:
    """The local subscription has no policies."""
    return {"fieldRestrictions": [], "contentEvaluationResult": {"policyEvaluations": []}}


def check_region(region: str) -> None:
    message = f"No registered resource provider found for location '{region}'."
    require(region in capacity.REGIONS, "NoRegisteredProviderFound", message)


@lookup(
    "GET",
    rf"/providers/(?P<namespace>Microsoft.(?:Compute|Network))/{IN_REGION}/usages",
    "{namespace}/locations/usages/read",
)
def usages(store: Store, request: Request, scope: str, namespace: str, region: str) -> Document:
    check_region(region)
    return {"value": capacity.usages(store, scope, region, namespace)}


@lookup(
    "GET",
    f"/providers/Microsoft.ContainerService/{IN_REGION}/kubernetesVersions",
    "Microsoft.ContainerService/locations/kubernetesVersions/read",
)
def kubernetes_versions(store: Store, request: Request, scope: str, region: str) -> Document:
    check_region(region)
    return {"values": capacity.kubernetes_versions()}


@lookup(
    "POST",
    r"/providers/(?P<namespace>[\w.]+)/checkNameAvailability",
    "{namespace}/checkNameAvailability/read",
)
def name_availability(store: Store, request: Request, scope: str, namespace: str) -> Document:
    kind, name = resources.KINDS[request.body["type"].lower()], request.body["name"]
    if not re.fullmatch(kind.name, name):
        reason = "AccountNameInvalid"
    elif resources.is_taken(store, kind, name) or (
        kind.type == VAULTS and name.lower() in store.deleted_vaults
    ):
        reason = "AlreadyExists"
    else:
        return {"nameAvailable": True}
    return {"nameAvailable": False, "reason": reason, "message": f"{name} is not available."}


@lookup(
    "GET", "/providers/Microsoft.KeyVault/deletedVaults", "Microsoft.KeyVault/deletedVaults/read"
)
def all_deleted_vaults(store: Store, request: Request, scope: str) -> Document:
    return {"value": deleted_vaults(store, scope)}


DELETED_VAULT = rf"/providers/Microsoft.KeyVault/{IN_REGION}/deletedVaults/(?P<name>[^/]+)"


@lookup("GET", DELETED_VAULT, "Microsoft.KeyVault/locations/deletedVaults/read")
def deleted_vault(store: Store, request: Request, scope: str, region: str, name: str) -> Document:
    named = (each for each in deleted_vaults(store, scope) if same(each["name"], name))
    found = [each for each in named if each["properties"]["location"] == region]
    require(found, "ResourceNotFound", f"There is no deleted vault '{name}' in {region}.", 404)
    return found[0]


@lookup("POST", f"{DELETED_VAULT}/purge", "Microsoft.KeyVault/locations/deletedVaults/purge/action")
def purge_vault(store: Store, request: Request, scope: str, region: str, name: str) -> Document:
    vault = deleted_vault(store, request, scope, region, name)
    is_allowed = not vault["properties"]["purgeProtectionEnabled"]
    require(is_allowed, "MethodNotAllowed", f"The vault '{name}' has purge protection.", 405)
    del store.deleted_vaults[name.lower()]
    return {}
