"""A small deployment in a local Azure. Tests change one thing in it."""

from __future__ import annotations

from typing import Any

import httpx2

from clickhouse_byoc.local.azure.documents import Document, merged
from clickhouse_byoc.local.azure.entra import EXCHANGE, MANAGEMENT, VAULT
from clickhouse_byoc.local.azure.environment import SUBSCRIPTION
from clickhouse_byoc.permissions.azure.roles import Role
from tests.local.azure.server import RunningAzure

TOP = f"/subscriptions/{SUBSCRIPTION}"
GROUP = f"{TOP}/resourceGroups/group"
NETWORK = f"{GROUP}/providers/Microsoft.Network/virtualNetworks/network"
NODES, API = f"{NETWORK}/subnets/nodes", f"{NETWORK}/subnets/api"
ADDRESS = f"{GROUP}/providers/Microsoft.Network/publicIPAddresses/address"
GATEWAY = f"{GROUP}/providers/Microsoft.Network/natGateways/gateway"
IDENTITY = f"{GROUP}/providers/Microsoft.ManagedIdentity/userAssignedIdentities/identity"
CREDENTIAL = f"{IDENTITY}/federatedIdentityCredentials/operator"
CLUSTER = f"{GROUP}/providers/Microsoft.ContainerService/managedClusters/cluster"
POOL = f"{CLUSTER}/agentPools/work"
ACCOUNT = f"{GROUP}/providers/Microsoft.Storage/storageAccounts/account"
CONTAINER = f"{ACCOUNT}/blobServices/default/containers/data"
KEY_VAULT = f"{GROUP}/providers/Microsoft.KeyVault/vaults/vault"
ISSUER, SUBJECT = "https://issuer.example.test", "operator"
HERE = {"location": "eastus2"}
AS_IDENTITY = {"identity": {"type": "UserAssigned", "userAssignedIdentities": {IDENTITY: {}}}}
MACHINES = {"vmSize": "Standard_D4s_v5", "count": 2, "vnetSubnetID": NODES}


def having(**properties: Any) -> Document:
    return {"properties": properties}


BODIES: dict[str, Document] = {
    GROUP: HERE,
    IDENTITY: HERE,
    CREDENTIAL: having(issuer=ISSUER, subject=SUBJECT, audiences=[EXCHANGE]),
    ADDRESS: HERE | {"sku": {"name": "Standard"}} | having(publicIPAllocationMethod="Static"),
    GATEWAY: HERE | {"sku": {"name": "Standard"}} | having(publicIpAddresses=[{"id": ADDRESS}]),
    NETWORK: HERE | having(addressSpace={"addressPrefixes": ["10.1.0.0/16"]}),
    NODES: having(addressPrefix="10.1.0.0/24", natGateway={"id": GATEWAY}),
    API: having(
        addressPrefix="10.1.1.0/28",
        delegations=[having(serviceName="Microsoft.ContainerService/managedClusters")],
    ),
    ACCOUNT: HERE | {"sku": {"name": "Standard_ZRS"}},
    CONTAINER: {},
    KEY_VAULT: HERE | having(enableRbacAuthorization=True, enablePurgeProtection=True),
    CLUSTER: HERE
    | AS_IDENTITY
    | having(
        dnsPrefix="cluster",
        kubernetesVersion="1.35",
        nodeResourceGroup="nodes",
        aadProfile={"managed": True, "enableAzureRBAC": True},
        apiServerAccessProfile={"subnetId": API},
        networkProfile={"outboundType": "userAssignedNATGateway", "networkPluginMode": "overlay"},
        agentPoolProfiles=[{"name": "system", "mode": "System", **MACHINES}],
    ),
    POOL: having(**MACHINES),
}


def build(azure: RunningAzure, until: str = "") -> None:
    """Everything, or all that comes before one resource."""
    for id_, body in BODIES.items():
        if id_ == until:
            return
        azure.put(id_, body)
        if id_ == NETWORK:
            azure.assign(principal(azure), Role.NETWORK_CONTRIBUTOR, NETWORK)


def put_changed(azure: RunningAzure, id_: str, changes: Document, token: str = "") -> str:
    """Returns the error code."""
    return code(azure.call("PUT", id_, merged(BODIES.get(id_, {}), changes), token))


def code(answer: httpx2.Response) -> str:
    """Empty for a success."""
    return "" if answer.is_success else answer.json()["error"]["code"]


def read(azure: RunningAzure, id_: str) -> Document:
    return dict(azure.call("GET", id_).raise_for_status().json()["properties"])


def principal(azure: RunningAzure) -> str:
    return str(read(azure, IDENTITY)["principalId"])


def identity_token(azure: RunningAzure, audience: str = MANAGEMENT[0]) -> str:
    return azure.token(
        audience, read(azure, IDENTITY)["clientId"], azure.assertion(ISSUER, SUBJECT)
    )


def call_vault(
    azure: RunningAzure, method: str, path: str, body: Document | None = None, token: str = ""
) -> httpx2.Response:
    return azure.call(method, f"/vaults/vault/{path}", body, token or azure.token(VAULT))
