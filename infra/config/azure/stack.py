"""Configuration of a stack on Azure: all keys of the byoc: namespace."""

from typing import Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config import deletions
from clickhouse_byoc.infra.config.azure.access import AccessConfig
from clickhouse_byoc.infra.config.azure.cluster import ClusterConfig
from clickhouse_byoc.infra.config.azure.encryption import EncryptionConfig
from clickhouse_byoc.infra.config.azure.endpoints import EndpointsConfig
from clickhouse_byoc.infra.config.azure.identifiers import EXAMPLE_GUID, Guid
from clickhouse_byoc.infra.config.azure.monitoring import MonitoringConfig
from clickhouse_byoc.infra.config.azure.network import NetworkConfig, PeeringConfig
from clickhouse_byoc.infra.config.azure.pipelines import PipelinesConfig
from clickhouse_byoc.infra.config.azure.storage import RetentionConfig, StorageConfig
from clickhouse_byoc.infra.config.destinations import DESCRIPTION, DestinationConfig
from clickhouse_byoc.infra.config.platform import PlatformConfig
from clickhouse_byoc.infra.config.section import Section, pattern_validator, rewrite_validator
from clickhouse_byoc.infra.config.stack import Cloud, StackKind
from clickhouse_byoc.infra.config.tailscale import TailscaleConfig
from clickhouse_byoc.infra.config.warehouses import WarehouseConfig
from clickhouse_byoc.permissions.azure.names import MAX_NAME_LENGTH

DeploymentName = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            rf"(?=.{{2,{MAX_NAME_LENGTH}}}$)[a-z][a-z0-9-]*[a-z0-9]",
            "is not a valid deployment name",
            f"Use 2 to {MAX_NAME_LENGTH} lower-case letters, digits and hyphens, beginning"
            " with a letter",
        )
    ),
]
GlobalPrefix = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"[a-z][a-z0-9]{2,19}",
            "is not a valid prefix",
            "Use 3 to 20 lower-case letters and digits, beginning with a letter",
        )
    ),
]
Region = Annotated[str, rewrite_validator(lambda name: name.lower().replace(" ", ""))]
"""The portal shows westeurope as West Europe."""


class AzureStackConfig(Section):
    kind: StackKind = Field(
        StackKind.DEPLOYMENT,
        description="deployment, or onboarding: only the resource groups, identities and roles,"
        " applied by the owner of the subscription",
    )
    name: DeploymentName = Field(
        description="Name of the deployment, unique in its subscription", examples=["acme"]
    )
    cloud: Cloud = Field(Cloud.AZURE, description="Cloud provider")
    region: Region = Field(
        description="Azure region with availability zones. Cannot change after creation",
        examples=["swedencentral"],
    )
    subscription: Guid = Field(description="ID of the subscription", examples=[EXAMPLE_GUID])
    tenant: Guid = Field(
        description="ID of the subscription's tenant in Entra ID",
        examples=["22222222-2222-2222-2222-222222222222"],
    )
    global_prefix: GlobalPrefix | None = Field(
        None,
        description="Beginning of the names of storage accounts and the vault, which are unique in"
        " all of Azure; generated if not set. Cannot change after creation",
    )
    access: AccessConfig = Field(
        AccessConfig.model_construct(), description="Access to the subscription"
    )
    pipelines: PipelinesConfig | None = Field(
        None,
        description="The CI system that plans and applies. The onboarding stack creates its"
        " identities",
    )
    encryption: EncryptionConfig = Field(
        EncryptionConfig.model_construct(), description="Key Vault keys"
    )
    network: NetworkConfig = Field(
        NetworkConfig.model_construct(), description="Network and its address ranges"
    )
    storage: StorageConfig = Field(StorageConfig.model_construct(), description="Buckets")
    retention: RetentionConfig = Field(
        RetentionConfig.model_construct(), description="Retention periods"
    )
    cluster: ClusterConfig = Field(
        ClusterConfig.model_construct(), description="Kubernetes cluster and nodes"
    )
    platform: PlatformConfig = Field(
        PlatformConfig.model_construct(), description="Supporting workloads in the cluster"
    )
    endpoints: EndpointsConfig = Field(
        EndpointsConfig.model_construct(), description="How clients reach the services"
    )
    peering: tuple[PeeringConfig, ...] = Field(
        (), description="Peerings with other networks, whose clients can then connect"
    )
    destinations: tuple[DestinationConfig, ...] = Field((), description=DESCRIPTION)
    monitoring: MonitoringConfig = Field(
        MonitoringConfig.model_construct(), description="Metrics and alerts"
    )
    tailscale: TailscaleConfig = Field(
        TailscaleConfig.model_construct(), description="Outbound-only access for support"
    )
    tags: dict[str, str] = Field(
        {},
        description="Your own tags, added to every resource except keys and DNS records on Azure",
    )
    ignore_tags: tuple[str, ...] = Field(
        (),
        description="Keys of tags that other tools set, which are neither drift nor removed. On"
        " AWS, a * at the end matches any ending",
    )
    warehouses: tuple[WarehouseConfig, ...] = Field(
        (),
        description="Warehouses of the deployment. An update applies the keys that you change",
    )
    allow_deletion: tuple[deletions.Deletion, ...] = Field((), description=deletions.DESCRIPTION)

    @property
    def is_onboarding(self) -> bool:
        return self.kind is StackKind.ONBOARDING
