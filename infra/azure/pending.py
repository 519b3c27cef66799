"""Looks for resources whose creation was interrupted. The provider refuses to create what exists,
and the inputs of each resource give its ID."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from functools import cache
from typing import Any

from clickhouse_byoc.contract.timestamps import parse_optional_timestamp
from clickhouse_byoc.infra.azure.arm import Arm, ArmError, Document
from clickhouse_byoc.infra.azure.subscription import Subscription
from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig
from clickhouse_byoc.infra.pending.plan import LookupResult, LookupStatus, Pending, is_older
from clickhouse_byoc.permissions.names import DEPLOYMENT_TAG

GROUP = "/subscriptions/{subscription}/resourceGroups/{resourceGroupName}"
NETWORK = f"{GROUP}/providers/Microsoft.Network"
VNET = f"{NETWORK}/virtualNetworks/{{virtualNetworkName}}"
GROUP_TYPE, KEY_TYPE = "azure:core/resourceGroup:ResourceGroup", "azure:keyvault/key:Key"
VAULT_API = {"api-version": "7.4"}
FAILED_STATES = ("Failed", "Canceled")
ABSENT = LookupResult(fate=LookupStatus.ABSENT)


@dataclass(frozen=True, kw_only=True)
class PendingKind:
    """The strings are templates that are filled in from the inputs."""

    path: str
    id: str = ""
    """The ID that the provider records, if it is not the path."""
    link: tuple[str, str] | None = None
    """For an association, this is the property of the resource at `path`, and the ID that it must
    hold."""
    holds_data: bool = False
    """If true, the resource is never replaced, whatever its state."""


KINDS = {
    GROUP_TYPE: PendingKind(path="/subscriptions/{subscription}/resourceGroups/{name}",
                            holds_data=True),
    "azure:armmsi/federatedIdentityCredential:FederatedIdentityCredential": PendingKind(
        path="{userAssignedIdentityId}/federatedIdentityCredentials/{name}"),
    "azure:authorization/assignment:Assignment": PendingKind(
        path="{scope}/providers/Microsoft.Authorization/roleAssignments/{name}"),
    "azure:authorization/roleDefinition:RoleDefinition": PendingKind(
        path="{scope}/providers/Microsoft.Authorization/roleDefinitions/{roleDefinitionId}",
        id="/subscriptions/{subscription}/providers/Microsoft.Authorization/roleDefinitions/"
           "{roleDefinitionId}|{scope}"),
    "azure:authorization/userAssignedIdentity:UserAssignedIdentity": PendingKind(
        path=f"{GROUP}/providers/Microsoft.ManagedIdentity/userAssignedIdentities/{{name}}"),
    "azure:compute/diskEncryptionSet:DiskEncryptionSet": PendingKind(
        path=f"{GROUP}/providers/Microsoft.Compute/diskEncryptionSets/{{name}}"),
    "azure:containerservice/kubernetesCluster:KubernetesCluster": PendingKind(
        path=f"{GROUP}/providers/Microsoft.ContainerService/managedClusters/{{name}}"),
    "azure:containerservice/kubernetesClusterNodePool:KubernetesClusterNodePool": PendingKind(
        path="{kubernetesClusterId}/agentPools/{name}"),
    "azure:dns/aRecord:ARecord": PendingKind(path=f"{NETWORK}/dnsZones/{{zoneName}}/A/{{name}}"),
    "azure:keyvault/keyVault:KeyVault": PendingKind(
        path=f"{GROUP}/providers/Microsoft.KeyVault/vaults/{{name}}", holds_data=True),
    "azure:network/natGateway:NatGateway": PendingKind(path=f"{NETWORK}/natGateways/{{name}}"),
    "azure:network/natGatewayPublicIpAssociation:NatGatewayPublicIpAssociation": PendingKind(
        path="{natGatewayId}", id="{natGatewayId}|{publicIpAddressId}",
        link=("publicIpAddresses", "{publicIpAddressId}")),
    "azure:network/publicIp:PublicIp": PendingKind(path=f"{NETWORK}/publicIPAddresses/{{name}}"),
    "azure:network/subnet:Subnet": PendingKind(path=f"{VNET}/subnets/{{name}}"),
    "azure:network/subnetNatGatewayAssociation:SubnetNatGatewayAssociation": PendingKind(
        path="{subnetId}", link=("natGateway", "{natGatewayId}")),
    "azure:network/virtualNetwork:VirtualNetwork": PendingKind(
        path=f"{NETWORK}/virtualNetworks/{{name}}"),
    "azure:network/virtualNetworkPeering:VirtualNetworkPeering": PendingKind(
        path=f"{VNET}/virtualNetworkPeerings/{{name}}"),
    "azure:storage/account:Account": PendingKind(
        path=f"{GROUP}/providers/Microsoft.Storage/storageAccounts/{{name}}", holds_data=True),
    "azure:storage/container:Container": PendingKind(
        path="{storageAccountId}/blobServices/default/containers/{name}", holds_data=True),
    "azure:storage/managementPolicy:ManagementPolicy": PendingKind(
        path="{storageAccountId}/managementPolicies/default"),
}  # fmt: skip


def look_up_pending(creates: Sequence[Pending], seen: Subscription) -> dict[str, LookupResult]:
    arm = seen.arm
    times = cache(lambda group: creation_times(arm, group))
    found = {}
    for each in creates:
        try:
            if each.type == KEY_TYPE:
                found[each.urn] = find_key(each, seen)
            elif each.type in KINDS:
                names = {"subscription": subscription_for(each, seen.config), **each.inputs}
                found[each.urn] = find_resource(each, KINDS[each.type], names, arm, times)
        except KeyError as error:
            why = f"its {error.args[0]} is unknown"
            found[each.urn] = LookupResult(fate=LookupStatus.UNKNOWN, why=why)
        except ArmError as error:
            found[each.urn] = LookupResult(fate=LookupStatus.UNKNOWN, why=str(error))
    return found


def subscription_for(pending: Pending, config: AzureStackConfig) -> str:
    """A DNS zone or a peer may be in another subscription."""
    inputs = pending.inputs
    parent = inputs.get("zoneName") or inputs.get("virtualNetworkName")
    for id_ in filter(None, (config.endpoints.dns_zone, *(p.network for p in config.peering))):
        parts = id_.split("/")
        if (parts[4], parts[-1]) == (inputs.get("resourceGroupName"), parent):
            return parts[2]
    return config.subscription


def find_key(pending: Pending, subscription: Subscription) -> LookupResult:
    """A key's ID is the URL of its version, which only the vault knows."""
    client = subscription.vault(str(pending.inputs["keyVaultId"]).rpartition("/")[2])
    seen = client.find(f"/keys/{pending.inputs['name']}", VAULT_API)
    if seen is None or seen["key"]["kid"] in pending.recorded:
        return ABSENT
    return LookupResult(fate=LookupStatus.THERE, id=seen["key"]["kid"])


def find_resource(
    pending: Pending,
    kind: PendingKind,
    names: Mapping[str, Any],
    arm: Arm,
    times: Callable[[str], Mapping[str, datetime]],
) -> LookupResult:
    path, id_ = kind.path.format(**names), (kind.id or kind.path).format(**names)
    if id_.lower() in {each.lower() for each in pending.recorded}:
        return ABSENT
    seen = arm.find(path)
    if seen is None:
        return ABSENT
    properties = seen.get("properties") or {}
    if kind.link and not is_linked(properties.get(kind.link[0]), kind.link[1].format(**names)):
        return ABSENT
    if why := other_owner(pending, seen) or earlier_stack(pending, kind, path, times):
        return LookupResult(fate=LookupStatus.FOREIGN, id=id_, why=f"{id_} {why}")
    state = properties.get("provisioningState") or "Succeeded"
    if state in FAILED_STATES and not kind.holds_data:
        return LookupResult(fate=LookupStatus.FAILED, id=id_)
    is_done = state in ("Succeeded", *FAILED_STATES)
    return LookupResult(fate=LookupStatus.THERE if is_done else LookupStatus.MAKING, id=id_)


def is_linked(held: Any, id_: str) -> bool:
    references = held if isinstance(held, list) else [held or {}]
    return any(str(each.get("id")).lower() == id_.lower() for each in references)


def other_owner(pending: Pending, seen: Document) -> str:
    properties = seen.get("properties") or {}
    tags = seen.get("tags") or properties.get("tags") or properties.get("metadata") or {}
    wanted = (pending.inputs.get("tags") or {}).get(DEPLOYMENT_TAG)
    if wanted is None or tags.get(DEPLOYMENT_TAG) == wanted:
        return ""
    return f"does not have the tag {DEPLOYMENT_TAG}={wanted}"


def earlier_stack(
    pending: Pending, kind: PendingKind, path: str, times: Callable[[str], Mapping[str, datetime]]
) -> str:
    """Another stack with the same name has the same IDs and tags. A group has no time of creation,
    so its oldest resource counts. Parts of a resource belong to whoever has that resource."""
    if pending.not_before is None or kind.link:
        return ""
    if pending.type == GROUP_TYPE:
        made_at = min(times(path).values(), default=None)
    elif DEPLOYMENT_TAG in (pending.inputs.get("tags") or {}) and path.count("/") == 8:
        made_at = times(path.partition("/providers/")[0]).get(path.lower())
    else:
        return ""
    if not is_older(made_at, pending.not_before):
        return ""
    return f"has been in use since {made_at:%Y-%m-%d %H:%M} UTC, before this stack asked for it"


def creation_times(arm: Arm, group: str) -> dict[str, datetime]:
    """The keys are lower-case IDs. Most resource types do not report their own creation time."""
    listed = arm.items(f"{group}/resources", {"$expand": "createdTime"})
    moments = (
        (each["id"].lower(), parse_optional_timestamp(each.get("createdTime"))) for each in listed
    )
    return {id_: moment for id_, moment in moments if moment}
