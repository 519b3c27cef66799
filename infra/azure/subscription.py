"""A deployment's subscription, as the identity that applies or deletes the deployment sees it."""

from collections.abc import Mapping
from dataclasses import dataclass
from functools import cached_property

from clickhouse_byoc.clouds.azure.endpoints import RESOURCE_MANAGER, VAULT, endpoint
from clickhouse_byoc.clouds.azure.identity import VAULT_SCOPE, Credential
from clickhouse_byoc.common.this_machine import is_on_this_machine
from clickhouse_byoc.infra.azure.arm import Arm, Document, arm_in, client_of
from clickhouse_byoc.infra.azure.scope import acting_client_id, scope
from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig
from clickhouse_byoc.infra.environment import Environment
from clickhouse_byoc.permissions.azure.names import Scope

CLUSTERS = "Microsoft.ContainerService/managedClusters"


@dataclass(frozen=True, kw_only=True)
class Subscription:
    config: AzureStackConfig
    environment: Environment
    arm: Arm
    client_id: str | None = None

    @property
    def scope(self) -> Scope:
        return scope(self.config)

    @property
    def cluster_id(self) -> str:
        return self.scope.resource_id(CLUSTERS, self.scope.cluster_name)

    @cached_property
    def cluster(self) -> Document:
        """Returns the cluster's properties, which are empty if it does not exist."""
        found: Document = (self.arm.find(self.cluster_id) or {}).get("properties") or {}
        return found

    @property
    def agent_pools(self) -> Mapping[str, Document]:
        return {each["name"]: each for each in self.cluster.get("agentPoolProfiles") or ()}

    def in_region(self, provider: str, path: str) -> str:
        return f"{self.of_provider(provider, 'locations')}/{self.config.region}/{path}"

    def of_provider(self, provider: str, path: str) -> str:
        return f"{self.scope.subscription_id}/providers/Microsoft.{provider}/{path}"

    def vault(self, name: str) -> Arm:
        credential = Credential(VAULT_SCOPE, self.client_id, self.config.tenant, self.environment)
        return client_of(endpoint(VAULT, name, self.environment), credential)


def subscription_of(
    config: AzureStackConfig, environment: Environment, *, leaving: bool = False
) -> Subscription:
    client_id = acting_client_id(config, leaving=leaving)
    arm = arm_in(environment, tenant=config.tenant, client_id=client_id)
    return Subscription(config=config, environment=environment, arm=arm, client_id=client_id)


def is_emulated(environment: Environment) -> bool:
    return is_on_this_machine(endpoint(RESOURCE_MANAGER, environment=environment))
