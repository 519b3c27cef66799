"""Configuration of a stack on Google Cloud: all keys of the byoc: namespace."""

from typing import Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.infra.config import deletions
from clickhouse_byoc.infra.config.destinations import DESCRIPTION, DestinationConfig
from clickhouse_byoc.infra.config.gcp.access import AccessConfig
from clickhouse_byoc.infra.config.gcp.cluster import ClusterConfig
from clickhouse_byoc.infra.config.gcp.encryption import EncryptionConfig
from clickhouse_byoc.infra.config.gcp.endpoints import EndpointsConfig
from clickhouse_byoc.infra.config.gcp.identifiers import ProjectId
from clickhouse_byoc.infra.config.gcp.monitoring import MonitoringConfig
from clickhouse_byoc.infra.config.gcp.network import NetworkConfig
from clickhouse_byoc.infra.config.gcp.peering import PeeringConfig
from clickhouse_byoc.infra.config.gcp.pipelines import PipelinesConfig
from clickhouse_byoc.infra.config.gcp.storage import RetentionConfig, StorageConfig
from clickhouse_byoc.infra.config.platform import PlatformConfig
from clickhouse_byoc.infra.config.section import AnyCase, Section, pattern_validator
from clickhouse_byoc.infra.config.stack import Cloud, StackKind
from clickhouse_byoc.infra.config.tailscale import TailscaleConfig
from clickhouse_byoc.infra.config.warehouses import WarehouseConfig
from clickhouse_byoc.permissions.gcp.names import MAX_NAME_LENGTH

DeploymentName = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            rf"(?!.*(google|g00gle))(?=.{{2,{MAX_NAME_LENGTH}}}$)[a-z][a-z0-9-]*[a-z0-9]",
            "is not a valid deployment name",
            f"Use 2 to {MAX_NAME_LENGTH} lower-case letters, digits and hyphens, beginning"
            " with a letter, without the word google",
        )
    ),
]


class GcpStackConfig(Section):
    kind: StackKind = Field(
        StackKind.DEPLOYMENT,
        description="deployment, or onboarding: only the roles and service accounts, applied by the"
        " owner of the project",
    )
    name: DeploymentName = Field(
        description="Name of the deployment, unique in its project; the names of all resources"
        " begin with it",
        examples=["acme"],
    )
    cloud: Cloud = Field(Cloud.GCP, description="Cloud provider")
    region: Annotated[str, AnyCase] = Field(
        description="Google Cloud region. Cannot change after creation",
        examples=["europe-west4"],
    )
    project: ProjectId = Field(
        description="ID of the project. Use one project for each deployment",
        examples=["acme-clickhouse"],
    )
    access: AccessConfig = Field(
        AccessConfig.model_construct(), description="Access to the project"
    )
    pipelines: PipelinesConfig | None = Field(
        None,
        description="The CI system that plans and applies. The onboarding stack creates its service"
        " accounts",
    )
    encryption: EncryptionConfig = Field(
        EncryptionConfig.model_construct(), description="Cloud KMS keys"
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
    labels: dict[str, str] = Field({}, description="Your own labels, added to every resource")
    ignore_labels: tuple[str, ...] = Field(
        (), description="Keys of labels that other tools set, which are neither drift nor removed"
    )
    warehouses: tuple[WarehouseConfig, ...] = Field(
        (),
        description="Warehouses of the deployment. An update applies the keys that you change",
    )
    allow_deletion: tuple[deletions.Deletion, ...] = Field((), description=deletions.DESCRIPTION)

    @property
    def is_onboarding(self) -> bool:
        return self.kind is StackKind.ONBOARDING
