"""Configuration of a stack on AWS: all keys of the byoc: namespace."""

from __future__ import annotations

from collections.abc import Iterator
from enum import StrEnum
from typing import TYPE_CHECKING, Annotated

from pydantic import AfterValidator, Field

from clickhouse_byoc.common.clouds import Cloud as Cloud
from clickhouse_byoc.infra.config import deletions
from clickhouse_byoc.infra.config.aws.access import AccessConfig
from clickhouse_byoc.infra.config.aws.encryption import EncryptionConfig
from clickhouse_byoc.infra.config.aws.identifiers import AccountId
from clickhouse_byoc.infra.config.aws.network import NetworkConfig
from clickhouse_byoc.infra.config.aws.peering import PeeringConfig
from clickhouse_byoc.infra.config.aws.pipelines import PipelinesConfig
from clickhouse_byoc.infra.config.aws.retention import RetentionConfig
from clickhouse_byoc.infra.config.aws.storage import StorageConfig
from clickhouse_byoc.infra.config.cluster import ClusterConfig
from clickhouse_byoc.infra.config.destinations import DESCRIPTION, DestinationConfig
from clickhouse_byoc.infra.config.monitoring import MonitoringConfig
from clickhouse_byoc.infra.config.platform import EndpointsConfig, PlatformConfig
from clickhouse_byoc.infra.config.section import AnyCase, Finding, Section, pattern_validator
from clickhouse_byoc.infra.config.tailscale import TailscaleConfig
from clickhouse_byoc.infra.config.warehouses import WarehouseConfig
from clickhouse_byoc.permissions.aws.names import MAX_NAME_LENGTH

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.clouds import CloudConfig


class StackKind(StrEnum):
    DEPLOYMENT = "deployment"
    ONBOARDING = "onboarding"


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


class AwsStackConfig(Section):
    kind: StackKind = Field(
        StackKind.DEPLOYMENT,
        description="deployment, or onboarding: only the IAM roles, applied by the owner of the"
        " account",
    )
    name: DeploymentName = Field(
        description="Name of the deployment; the names of all resources begin with it",
        examples=["acme"],
    )
    cloud: Cloud = Field(Cloud.AWS, description="Cloud provider")
    region: Annotated[str, AnyCase] = Field(
        description="Public AWS region. Cannot change after creation", examples=["us-east-1"]
    )
    account: AccountId = Field(
        description="AWS account of the deployment. Credentials of any other account are rejected",
        examples=["111111111111"],
    )
    access: AccessConfig = Field(
        AccessConfig.model_construct(), description="Access to the account"
    )
    pipelines: PipelinesConfig | None = Field(
        None,
        description="The CI system that plans and applies. The onboarding stack creates its roles",
    )
    encryption: EncryptionConfig = Field(EncryptionConfig.model_construct(), description="KMS keys")
    network: NetworkConfig = Field(NetworkConfig.model_construct(), description="VPC and egress")
    peering: tuple[PeeringConfig, ...] = Field((), description="VPC peerings to request")
    destinations: tuple[DestinationConfig, ...] = Field((), description=DESCRIPTION)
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
    monitoring: MonitoringConfig = Field(
        MonitoringConfig.model_construct(), description="Metrics, alerts and telemetry"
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


IN_ONBOARDING = frozenset(
    {"kind", "name", "cloud", "region", "account", "access", "pipelines", "tags", "ignore_tags"}
)


def check_onboarding(config: AwsStackConfig) -> Iterator[Finding]:
    return onboarding_findings(config, IN_ONBOARDING)


def onboarding_findings(config: CloudConfig, used: frozenset[str]) -> Iterator[Finding]:
    if not config.is_onboarding:
        return
    for section in sorted(config.model_fields_set - used):
        yield Finding(
            (section,),
            "has no effect in an onboarding stack",
            "Remove it, or set kind: deployment",
            also=(("kind",),),
        )
