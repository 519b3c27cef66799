"""The operator's actions. Only provisioning gives anybody access: it alone writes federated
credentials, role assignments and containers."""

from functools import partial

from clickhouse_byoc.permissions.azure.rows import Feature, Reach, Row, rows
from clickhouse_byoc.permissions.phases import (
    ALWAYS,
    CHANGE,
    CHANGE_AND_TAKE_DOWN,
    SET_UP,
    SET_UP_AND_TAKE_DOWN,
    TAKE_DOWN,
)

network = partial(rows, feature=Feature.NETWORK_WRITE)
peering = partial(rows, feature=Feature.PEERING)
keys = partial(rows, feature=Feature.KEY_WRITE)
removal = partial(rows, feature=Feature.DATA_REMOVAL)
linked = partial(rows, phases=CHANGE, reach=Reach.WORKSPACES)

GROUP = (
    *rows("Resources/subscriptions/resourceGroups: read resources/read", "group"),
    # Azure reports the progress of long operations outside of the group, but checks roles on it.
    *rows("Network/locations: operations/read operationResults/read", "group"),
    *rows("ContainerService/locations: operations/read operationresults/read", "group"),
    *rows("Compute/locations: diskOperations/read", "group"),
)

SUBNET, JOIN = "Network/virtualNetworks/subnets", "join/action joinViaServiceEndpoint/action"
NETWORK = (
    *rows("Network/virtualNetworks: read", "network"),
    *rows(f"{SUBNET}: read", "network"),
    *rows("Network/natGateways: read", "network"),
    *network("Network/virtualNetworks: write", "network", CHANGE),
    *network("Network/virtualNetworks: delete", "network", TAKE_DOWN),
    *network(f"{SUBNET}: write delete", "network", SET_UP_AND_TAKE_DOWN),
    *network(f"{SUBNET}: {JOIN}", "network", CHANGE),
    *network("Network/natGateways: write", "network", CHANGE_AND_TAKE_DOWN),
    *network("Network/natGateways: join/action", "network", CHANGE),
    *network("Network/natGateways: delete", "network", TAKE_DOWN),
    *rows(f"{SUBNET}: read", "network", reach=Reach.SUBNETS),
    *rows("Network/virtualNetworks: read", "network", CHANGE, reach=Reach.NETWORKS),
    *rows(f"{SUBNET}: {JOIN}", "network", CHANGE, reach=Reach.SUBNETS),
    *peering("Network/virtualNetworks/virtualNetworkPeerings: read", "peering"),
    *peering("Network/virtualNetworks/virtualNetworkPeerings: write", "peering", CHANGE),
    *peering(
        "Network/virtualNetworks/virtualNetworkPeerings: delete", "peering", CHANGE_AND_TAKE_DOWN
    ),
    *peering("Network/virtualNetworks: peer/action", "peering", CHANGE, reach=Reach.PEER_NETWORKS),
)

ENDPOINTS = (
    *rows("Network/publicIPAddresses: read", "endpoints"),
    *rows("Network/publicIPAddresses: write", "endpoints", CHANGE),
    *rows("Network/publicIPAddresses: delete join/action", "endpoints", CHANGE_AND_TAKE_DOWN),
    *rows("Network/dnszones/A: read", "endpoints", reach=Reach.DNS_ZONE),
    *rows("Network/dnszones/A: write", "endpoints", CHANGE, reach=Reach.DNS_ZONE),
    *rows("Network/dnszones/A: delete", "endpoints", CHANGE_AND_TAKE_DOWN, reach=Reach.DNS_ZONE),
)

IDENTITY = "ManagedIdentity/userAssignedIdentities"
CREDENTIAL = f"{IDENTITY}/federatedIdentityCredentials"
IDENTITIES = (
    *rows(f"{IDENTITY}: read", "identities"),
    *rows(f"{IDENTITY}: read", "control plane", SET_UP, reach=Reach.ACCESS_GROUP),
    *rows(f"{IDENTITY}: write assign/action", "identities", CHANGE),
    *rows(f"{IDENTITY}: delete", "identities", SET_UP_AND_TAKE_DOWN),
    *rows(f"{CREDENTIAL}: read", "identities"),
    *rows(f"{CREDENTIAL}: write", "identities", SET_UP),
    *rows(f"{CREDENTIAL}: delete", "identities", SET_UP_AND_TAKE_DOWN),
    *rows("Authorization/roleDefinitions: read", "identities"),
    *rows("Authorization/roleAssignments: read", "identities"),
    *rows("Authorization/roleAssignments: write", "identities", SET_UP),
    *rows("Authorization/roleAssignments: delete", "identities", SET_UP_AND_TAKE_DOWN),
)

KEYS = (
    *rows("KeyVault/vaults: read", "encryption"),
    *rows("KeyVault/vaults/keys: read", "encryption", data=True),
    *rows("KeyVault/vaults/keyrotationpolicies: read", "encryption", data=True),
    *rows("KeyVault/vaults: read", "encryption", reach=Reach.VAULTS),
    *rows("KeyVault/vaults/keys: read", "encryption", reach=Reach.KEYS, data=True),
    *keys("KeyVault/vaults: write", "encryption", CHANGE),
    *keys("KeyVault/vaults: delete", "encryption", TAKE_DOWN),
    *keys("KeyVault/vaults/keys: create/action recover/action", "encryption", SET_UP, data=True),
    *keys("KeyVault/vaults/keys: update/action", "encryption", CHANGE, data=True),
    *keys("KeyVault/vaults/keys: delete", "encryption", TAKE_DOWN, data=True),
    *keys("KeyVault/vaults/keyrotationpolicies: write", "encryption", CHANGE, data=True),
    *rows("Compute/diskEncryptionSets: read", "encryption"),
    *rows("Compute/diskEncryptionSets: write", "encryption", CHANGE),
    *rows("Compute/diskEncryptionSets: delete", "encryption", TAKE_DOWN),
)

ACCOUNT = "Storage/storageAccounts"
STORAGE = (
    *rows(f"{ACCOUNT}: read blobServices/read fileServices/read", "storage"),
    *rows(f"{ACCOUNT}: blobServices/containers/read managementPolicies/read", "storage"),
    *rows(f"{ACCOUNT}: write blobServices/write managementPolicies/write", "storage", CHANGE),
    *rows(f"{ACCOUNT}: blobServices/containers/write", "storage", SET_UP),
    *rows(f"{ACCOUNT}: managementPolicies/delete", "storage", TAKE_DOWN),
    *removal(f"{ACCOUNT}: delete blobServices/containers/delete", "storage", TAKE_DOWN),
)

AKS = "ContainerService/managedClusters"
CLUSTER = (
    # Without local accounts, this credential is only the address and the certificate authority.
    *rows(f"{AKS}: read listClusterUserCredential/action", "cluster"),
    *rows(f"{AKS}: agentPools/read maintenanceConfigurations/read", "cluster"),
    *rows(f"{AKS}: write agentPools/write maintenanceConfigurations/write", "cluster", CHANGE),
    *rows(f"{AKS}: agentPools/delete", "cluster", CHANGE_AND_TAKE_DOWN),
    *rows(
        f"{AKS}: availableAgentPoolVersions/read maintenanceConfigurations/delete",
        "cluster",
        CHANGE,
    ),
    *rows(f"{AKS}: delete", "cluster", TAKE_DOWN),
    # An update sends back the workspaces that Defender and Container Insights have added.
    *linked("OperationalInsights/workspaces: read sharedkeys/read", "cluster"),
    *linked("OperationsManagement/solutions: read write", "cluster"),
    # All of Kubernetes: Azure has no exact data actions for custom resources.
    *rows(f"{AKS}: *", "kubernetes", data=True),
)

OPERATOR_ROWS: tuple[Row, ...] = (
    *GROUP,
    *NETWORK,
    *ENDPOINTS,
    *IDENTITIES,
    *KEYS,
    *STORAGE,
    *CLUSTER,
)

READING_ROWS = tuple(
    row
    for row in OPERATOR_ROWS
    if row.action.endswith(("/read", "/listClusterUserCredential/action"))
    and row.phases == ALWAYS
    and "/locations/" not in row.action
)
"""These permissions serve planning and drift detection. Kubernetes roles decide which objects can
be read."""
