"""Variables that lead Azure's clients and the Pulumi provider to a local Azure."""

from dataclasses import dataclass
from pathlib import Path

from clickhouse_byoc.clouds.azure import endpoints

TENANT = "11111111-1111-4111-8111-111111111111"
SUBSCRIPTION = "22222222-2222-4222-8222-222222222222"
OWNER = "33333333-3333-4333-8333-333333333333"
"""The object ID of a service principal with the role Owner, which has no data actions."""
OWNER_CLIENT = "33333333-3333-4333-8333-333333333334"
ADMINS = "44444444-4444-4444-8444-444444444444"
"""A group of which the owner is a member."""
CLIENT_SECRET = "local"  # noqa: S105 - of every local application
CA_FILE = "azure-ca.crt"
PROXY = "BYOC_LOCAL_AZURE_PROXY"
"""The local plugin routes the provider through this proxy, because the provider insists on the host
names of vaults."""
PROVIDER_SETTINGS = {
    "ARM_USE_CLI": "false",
    "ARM_USE_MSI": "false",
    "ARM_DISABLE_TERRAFORM_PARTNER_ID": "true",
    "ARM_PROVIDER_ENHANCED_VALIDATION": "false",
    "CHECKPOINT_DISABLE": "1",
    "GO_AZURE_SDK_SKIP_POLLING_DELAY": "true",
}


@dataclass(frozen=True, kw_only=True)
class Addresses:
    """The addresses on which a local Azure listens."""

    address: str
    ca_file: Path
    port: int = 5003
    storage_port: int = 5004
    proxy_port: int = 5005
    tenant: str = TENANT
    subscription: str = SUBSCRIPTION

    @property
    def url(self) -> str:
        return f"https://{self.address}:{self.port}"

    @property
    def storage_url(self) -> str:
        return f"https://{self.address}:{self.storage_port}"

    @property
    def proxy_url(self) -> str:
        return f"http://{self.address}:{self.proxy_port}"

    def endpoints(self) -> dict[str, str]:
        """Returns the environment variables for the endpoints, without credentials."""
        return {
            endpoints.AUTHORITY: f"{self.url}/",
            endpoints.RESOURCE_MANAGER: f"{self.address}:{self.port}",
            endpoints.VAULT: f"{self.url}/vaults/{{name}}",
            endpoints.BLOB: f"{self.storage_url}/{{name}}",
            endpoints.QUEUE: f"{self.storage_url}/{{name}}-queue",
            "SSL_CERT_FILE": str(self.ca_file),
        }

    def owner(self) -> dict[str, str]:
        return self.client(OWNER_CLIENT) | {"ARM_CLIENT_SECRET": CLIENT_SECRET}

    def federated(self, client_id: str, assertion: str) -> dict[str, str]:
        """Logs in with the token of an OIDC issuer."""
        return self.client(client_id) | {"ARM_USE_OIDC": "true", "ARM_OIDC_TOKEN": assertion}

    def client(self, client_id: str) -> dict[str, str]:
        return {
            **self.endpoints(),
            **PROVIDER_SETTINGS,
            PROXY: self.proxy_url,
            "ARM_TENANT_ID": self.tenant,
            "ARM_SUBSCRIPTION_ID": self.subscription,
            "ARM_CLIENT_ID": client_id,
        }
