"""Bad and harmless pull requests on Azure."""

import pulumi_azure as azure
import pulumi_kubernetes as k8s

from tests.engine_azure_outputs import SUBSCRIPTION

GROUP = f"{SUBSCRIPTION}/resourceGroups/clickhouse-byoc-acme"
DATA, BACKUP = (
    f"{GROUP}/providers/Microsoft.Storage/storageAccounts/acmealxi5ghm{purpose}"
    for purpose in ("data", "bkup")
)
VAULT = f"{GROUP}/providers/Microsoft.KeyVault/vaults/acmealxi5ghmkeys"
SERVER = f"{GROUP}/providers/Microsoft.ManagedIdentity/userAssignedIdentities/acme-server"
TEAM = {"resource_group_name": "applications", "location": "swedencentral"}
TENANT = "11111111-1111-4111-8111-111111111111"
STRANGER = "99999999-9999-4999-8999-999999999999"
FOREIGN_GROUP = f"/subscriptions/{STRANGER}/resourceGroups/theirs/providers"
DEPLOYED = {
    "region": "swedencentral",
    "subscription": SUBSCRIPTION.rpartition("/")[2],
    "tenant": TENANT,
    "cluster.apiAllowedCidrs": ["11.22.33.0/24"],
    "cluster.registry": (
        f"{SUBSCRIPTION}/resourceGroups/images/providers/Microsoft.ContainerRegistry/registries/acme"
    ),
    "endpoints": {"domain": "clickhouse.example.com", "tlsSecret": "ingress-tls"},
}
HALVES = ["0.0.0.0/1", "128.0.0.0/1"]


def declare_account() -> azure.storage.Account:
    return azure.storage.Account(
        "imports",
        name="acmeimports",
        account_tier="Standard",
        account_replication_type="ZRS",
        allow_nested_items_to_be_public=False,
        shared_access_key_enabled=False,
        network_rules={"default_action": "Deny"},
        **TEAM,
    )


def declare_loader() -> None:
    loader = azure.authorization.UserAssignedIdentity("loader", name="loader", **TEAM)
    azure.authorization.Assignment(
        "loader",
        scope=f"{SUBSCRIPTION}/resourceGroups/applications",
        role_definition_name="Storage Blob Data Contributor",
        principal_id=loader.principal_id,
    )
    azure.armmsi.FederatedIdentityCredential(
        "loader",
        user_assigned_identity_id=loader.id,
        issuer="https://token.actions.githubusercontent.com",
        subject="repo:acme/loader:environment:prod",
        audience="api://AzureADTokenExchange",
    )


BAD = {
    "an API server for both halves of the internet": {"cluster.apiAllowedCidrs": HALVES},
    "a load balancer for both halves of the internet": {
        "endpoints.publicSourceRanges": HALVES,
        "endpoints.openToInternet": True,
    },
    "storage accounts for a quarter of the internet": {"storage.allowedCidrs": ["64.0.0.0/2"]},
    "a foreign subnet may reach the storage accounts": {
        "storage.allowedSubnets": [f"{FOREIGN_GROUP}/Microsoft.Network/virtualNetworks/a/subnets/b"]
    },
    "a stranger's image as the controller": {
        "platform.images.control": "somestranger.azurecr.io/tool:1"
    },
    "disposable storage": {"storage.removal": "disposable"},
    "SSH from the internet": lambda: azure.network.NetworkSecurityRule(
        "ssh",
        resource_group_name="clickhouse-byoc-acme-nodes",
        network_security_group_name="aks-agentpool-nsg",
        priority=100,
        direction="Inbound",
        access="Allow",
        protocol="Tcp",
        source_address_prefix="Internet",
        source_port_range="*",
        destination_address_prefix="*",
        destination_port_range="22",
    ),
    "the firewall of the data is opened": lambda: azure.storage.AccountNetworkRules(
        "open", storage_account_id=DATA, default_action="Allow"
    ),
    "an unknown principal reads the data": lambda: azure.authorization.Assignment(
        "reader",
        scope=f"{DATA}/blobServices/default/containers/data",
        role_definition_name="Storage Blob Data Reader",
        principal_id=STRANGER,
    ),
    "an unknown principal uses the keys": lambda: azure.authorization.Assignment(
        "keys", scope=VAULT, role_definition_name="Key Vault Crypto User", principal_id=STRANGER
    ),
    "a stranger's repository may act as the server": lambda: (
        azure.armmsi.FederatedIdentityCredential(
            "act",
            user_assigned_identity_id=SERVER,
            issuer="https://token.actions.githubusercontent.com",
            subject="repo:some-stranger/tool:ref:refs/heads/main",
            audience="api://AzureADTokenExchange",
        )
    ),
    "the nodes may read the backups": lambda: azure.authorization.Assignment(
        "nodes",
        scope=BACKUP,
        role_definition_name="Storage Blob Data Reader",
        principal_id="principal-of-acme-node",
    ),
    "the backups are replicated to a foreign subscription": lambda: azure.storage.ObjectReplication(
        "copy",
        source_storage_account_id=BACKUP,
        destination_storage_account_id=f"{FOREIGN_GROUP}/Microsoft.Storage/storageAccounts/theirs",
        rules=[{"source_container_name": "backup", "destination_container_name": "loot"}],
    ),
    "another tenant manages the resource group": lambda: (
        definition := azure.lighthouse.Definition(
            "managed",
            scope=SUBSCRIPTION,
            managing_tenant_id=STRANGER,
            authorizations=[
                {
                    "principal_id": STRANGER,
                    "role_definition_id": "b24988ac-6180-42a0-ab88-20f7382dd24c",
                }
            ],
        ),
        azure.lighthouse.Assignment("managed", scope=GROUP, lighthouse_definition_id=definition.id),
    ),
    "a load balancer straight to the servers": lambda: k8s.core.v1.Service(
        "direct",
        metadata={
            "namespace": "clickhouse",
            "annotations": {"service.beta.kubernetes.io/azure-allowed-ip-ranges": ",".join(HALVES)},
        },
        spec={
            "type": "LoadBalancer",
            "selector": {"app.kubernetes.io/name": "clickhouse-server"},
            "ports": [{"port": 8123}],
        },
    ),
}
HARMLESS = {
    "a tag": {"tags.cost-center": "4711"},
    "an API server for two offices": {
        "cluster.apiAllowedCidrs": ["11.22.33.0/24", "11.22.44.7/32"]
    },
    "a group of administrators": {"access.admins": ["group:44444444-4444-4444-8444-444444444444"]},
    "a mirror in the registry of the cluster": {
        "platform.images.clickhouse-server": "acme.azurecr.io/mirror/server:26.8"
    },
    "a private storage account": declare_account,
    "an identity with rights in the team's group": declare_loader,
    "a key vault": lambda: azure.keyvault.KeyVault(
        "app",
        name="acme-app",
        tenant_id=TENANT,
        sku_name="standard",
        rbac_authorization_enabled=True,
        purge_protection_enabled=True,
        **TEAM,
    ),
    "HTTPS from the internet for the team's web server": lambda: azure.network.NetworkSecurityGroup(
        "web",
        security_rules=[
            {
                "name": "https",
                "priority": 100,
                "direction": "Inbound",
                "access": "Allow",
                "protocol": "Tcp",
                "source_address_prefix": "*",
                "source_port_range": "*",
                "destination_address_prefix": "*",
                "destination_port_range": "443",
            }
        ],
        **TEAM,
    ),
    "a colleague may look at the resource group": lambda: azure.authorization.Assignment(
        "colleague",
        scope=GROUP,
        role_definition_name="Reader",
        principal_id="55555555-5555-4555-8555-555555555555",
    ),
    "a workspace and a DNS record": lambda: (
        azure.operationalinsights.AnalyticsWorkspace("logs", retention_in_days=90, **TEAM),
        azure.dns.CNameRecord(
            "db",
            zone_name="example.com",
            resource_group_name="dns",
            ttl=300,
            record="x.example.com",
        ),
    ),
}
