"""Configuration of a stack in a cluster that exists already: all keys of the byoc: namespace."""

from pydantic import Field

from clickhouse_byoc.components.kubernetes.names import LogScope
from clickhouse_byoc.contract.hosting import Hosting
from clickhouse_byoc.infra.config import deletions
from clickhouse_byoc.infra.config.destinations import DESCRIPTION, DestinationConfig
from clickhouse_byoc.infra.config.kubernetes.cluster import ClusterConfig
from clickhouse_byoc.infra.config.kubernetes.endpoints import EndpointsConfig
from clickhouse_byoc.infra.config.kubernetes.storage import RetentionConfig, StorageConfig
from clickhouse_byoc.infra.config.logs import LogsConfig
from clickhouse_byoc.infra.config.monitoring import SharedMonitoringConfig
from clickhouse_byoc.infra.config.platform import PlatformConfig
from clickhouse_byoc.infra.config.section import Section
from clickhouse_byoc.infra.config.stack import Cloud, DeploymentName
from clickhouse_byoc.infra.config.tailscale import TailscaleConfig
from clickhouse_byoc.infra.config.warehouses import WarehouseConfig


class OwnLogsConfig(LogsConfig):
    """By default, nothing is collected about the pods of others."""

    scope: LogScope = Field(
        LogScope.DEPLOYMENT, description=LogsConfig.model_fields["scope"].description
    )
    events: bool = Field(False, description="Also store the events of the whole cluster")


class MonitoringConfig(SharedMonitoringConfig):
    long_term: bool = Field(
        False, description="Store metrics in storage.monitoringBucket for retention.metricsDays"
    )
    logs: OwnLogsConfig = Field(
        OwnLogsConfig.model_construct(), description="Collection of logs inside the deployment"
    )


class KubernetesStackConfig(Section):
    name: DeploymentName = Field(
        description="Name of the deployment. A cluster holds only one", examples=["acme"]
    )
    cloud: Cloud = Field(Cloud.KUBERNETES, description="Cloud provider")
    trial: bool = Field(
        False,
        description="Request only an eighth of the CPU and memory that pods may use, so that"
        " everything fits one small node. Not for data that matters",
    )
    cluster: ClusterConfig = Field(
        description="The Kubernetes cluster",
        examples=[{"context": "kind-kind", "storageClass": "standard"}],
    )
    storage: StorageConfig = Field(
        description="Buckets",
        examples=[{"dataBucket": "acme-data", "backupBucket": "acme-backups"}],
    )
    retention: RetentionConfig = Field(
        RetentionConfig.model_construct(), description="Retention periods"
    )
    platform: PlatformConfig = Field(
        PlatformConfig.model_construct(), description="Supporting workloads in the cluster"
    )
    endpoints: EndpointsConfig = Field(
        EndpointsConfig.model_construct(), description="How clients reach the services"
    )
    destinations: tuple[DestinationConfig, ...] = Field((), description=DESCRIPTION)
    monitoring: MonitoringConfig = Field(
        MonitoringConfig.model_construct(), description="Metrics and alerts"
    )
    tailscale: TailscaleConfig = Field(
        TailscaleConfig.model_construct(), description="Outbound-only access for support"
    )
    warehouses: tuple[WarehouseConfig, ...] = Field(
        (),
        description="Warehouses of the deployment. An update applies the keys that you change",
    )
    allow_deletion: tuple[deletions.Deletion, ...] = Field((), description=deletions.DESCRIPTION)

    @property
    def region(self) -> str:
        return self.storage.region

    @property
    def hosting(self) -> Hosting:
        return Hosting(
            storage_class=self.cluster.storage_class,
            workload_nodes=self.cluster.workload_nodes.placement(),
            is_trial=self.trial,
            has_bucket_keys=self.storage.keys_secret is not None,
            has_bucket_authority=self.storage.ca_file is not None,
        )

    @property
    def is_onboarding(self) -> bool:
        return False
