"""Resources of a deployment in its subscription that are not in its state.

A deleted vault is not listed: it costs nothing, and its purge protection lets nobody remove it.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from clickhouse_byoc.infra.azure.arm import ArmError, Document
from clickhouse_byoc.infra.azure.scope import outside_scopes
from clickhouse_byoc.infra.azure.subscription import Subscription
from clickhouse_byoc.infra.config.azure.node_pools import default_pool
from clickhouse_byoc.infra.config.removal import Removal
from clickhouse_byoc.infra.orphans.scan import Orphan, Scan, Unknown
from clickhouse_byoc.permissions.azure.deployment import IDENTITIES, KEYS
from clickhouse_byoc.permissions.names import DEPLOYMENT_TAG

ACCOUNT, VAULT, GROUP = "storage account", "vault", "resource group"
KINDS = {
    "managedclusters": "cluster",
    "privateendpoints": "private endpoint",
    "disks": "disk",
    "storageaccounts": ACCOUNT,
    "virtualnetworks": "network",
    "natgateways": "NAT gateway",
    "publicipaddresses": "public address",
    "networksecuritygroups": "security group",
    "diskencryptionsets": "disk encryption set",
    "vaults": VAULT,
    "userassignedidentities": "identity",
}
"""The keys are the last parts of resource types, in an order in which they can be deleted. Other
types are deleted first."""


def scan(seen: Subscription, standing: Sequence[Mapping[str, Any]]) -> Scan:
    """An operator can only leave behind resources in the group and DNS records."""
    searches: dict[str, Callable[[Subscription], Iterator[Orphan]]] = {
        "DNS record": find_records,
        "node pool": find_pools,
        "resources in the group": find_resources,
    }
    if not seen.config.access.is_operated:
        outside = {"peering": find_peerings, "role assignment": find_assignments}
        searches = {**outside, **searches, GROUP: find_groups}
    recorded = {str(each.get("id")).lower() for each in standing}
    orphans: list[Orphan] = []
    unknown = []
    for kind, search in searches.items():
        try:
            orphans.extend(each for each in search(seen) if each.id.lower() not in recorded)
        except ArmError as error:
            unknown.append(Unknown(kind=kind, why=str(error)))
    may_have_data = bool(unknown) or any(each.kind == ACCOUNT for each in orphans)
    if may_have_data and seen.config.storage.removal is Removal.GUARDED:
        orphans = [commented(each) if guards_data(each, seen) else each for each in orphans]
    return Scan(orphans=tuple(orphans), unknown=tuple(unknown))


def guards_data(found: Orphan, seen: Subscription) -> bool:
    opens_keys = found.id.lower().endswith(f"/{seen.scope.identity_name(KEYS)}")
    is_key_role = found.kind == "role assignment" and "/keys/" in found.id
    is_group = found.id == seen.scope.group_id
    return found.kind in (ACCOUNT, VAULT) or opens_keys or is_key_role or is_group


def commented(found: Orphan) -> Orphan:
    """Azure deletes accounts and groups that are not empty, so pasting the list must not."""
    why = "guarded: without it the data and backups are lost"
    return replace(found, why=why, remove=f"# {found.remove}")


def orphan(kind: str, id_: str, why: str, command: str = "resource") -> Orphan:
    return Orphan(kind=kind, id=id_, why=why, remove=f"az {command} delete --ids '{id_}'")


def listed(seen: Subscription, path: str) -> Iterator[Document]:
    """Yields nothing if the parent does not exist."""
    try:
        yield from seen.arm.items(path)
    except ArmError as error:
        if error.status != 404:
            raise


def find_peerings(seen: Subscription) -> Iterator[Orphan]:
    for peering in (each for each in seen.config.peering if each.both_sides):
        for each in listed(seen, f"{peering.network}/virtualNetworkPeerings"):
            remote = each["properties"]["remoteVirtualNetwork"]["id"]
            if remote.lower().startswith(f"{seen.scope.group_id.lower()}/"):
                yield orphan("peering", each["id"], "leads to the deployment's network")


def find_assignments(seen: Subscription) -> Iterator[Orphan]:
    """Azure keeps the roles of a deleted identity."""
    for scope in outside_scopes(seen.config):
        for each in listed(seen, f"{scope}/providers/Microsoft.Authorization/roleAssignments"):
            said = each["properties"]
            is_here = said["scope"].lower() == scope.lower()
            if is_here and said.get("description") == seen.scope.assignment_description:
                why = "its description names the deployment"
                yield orphan("role assignment", each["id"], why, "role assignment")


def find_records(seen: Subscription) -> Iterator[Orphan]:
    zone = seen.config.endpoints.dns_zone
    for each in listed(seen, f"{zone}/A") if zone else ():
        if (each["properties"].get("metadata") or {}).get(DEPLOYMENT_TAG) == seen.config.name:
            yield orphan("DNS record", each["id"], f"has the tag {DEPLOYMENT_TAG}")


def find_pools(seen: Subscription) -> Iterator[Orphan]:
    """The default pool is a part of the cluster's resource."""
    first = default_pool(seen.config.cluster.node_pools)
    for name in seen.agent_pools:
        if first is None or name != first.name:
            why = f"is a node pool of {seen.scope.cluster_name}"
            yield orphan("node pool", f"{seen.cluster_id}/agentPools/{name}", why)


def find_resources(seen: Subscription) -> Iterator[Orphan]:
    of, order = seen.scope, ["", *KINDS]
    onboarded = {
        of.identity_name(each.suffix)
        for each in IDENTITIES
        if each.is_onboarded and seen.config.access.is_operated
    }
    found = [
        (each["type"].rpartition("/")[2].lower(), each)
        for each in listed(seen, f"{of.group_id}/resources")
    ]
    for type_, each in sorted(found, key=lambda f: order.index(f[0] if f[0] in KINDS else "")):
        if type_ == "userassignedidentities" and each["name"] in onboarded:
            continue
        # The list keeps a deleted resource for minutes.
        if type_ not in KINDS or seen.arm.find(each["id"]) is not None:
            kind = KINDS.get(type_) or each["type"]
            yield orphan(kind, each["id"], f"is in the group {of.group}")


def find_groups(seen: Subscription) -> Iterator[Orphan]:
    """The identities of an onboarding are of no use once the deployment's group is gone."""
    of = seen.scope
    has_group = seen.arm.find(of.group_id) is not None
    for name, is_in_use, why in (
        (of.node_group, bool(seen.cluster), "had the nodes and volumes of the cluster"),
        (of.group, False, "has the deployment's name"),
        (of.access_group, has_group, "had the identities of the operator"),
    ):
        id_ = f"{of.subscription_id}/resourceGroups/{name}"
        if not is_in_use and seen.arm.find(id_) is not None:
            command = f"az group delete --subscription {of.subscription} --name {name}"
            yield Orphan(kind=GROUP, id=id_, why=why, remove=command)


def rights(subscription: str) -> dict[str, Any]:
    """Returns a role for `az role definition create`. A listing shows only the types that its
    caller may read."""
    return {
        "Name": "clickhouse-byoc leftovers",
        "Description": "Finds what a deployment left behind. The built-in role Reader does too.",
        "Actions": ["*/read"],
        "AssignableScopes": [f"/subscriptions/{subscription}"],
    }
