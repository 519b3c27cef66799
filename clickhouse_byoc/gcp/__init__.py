"""Pulumi components for ClickHouse on Google Cloud: a whole deployment, and its parts.

See docs/library.md.
"""

from clickhouse_byoc.components.gcp.accounts import Accounts, AccountsArgs, Grants, GrantsArgs
from clickhouse_byoc.components.gcp.bucket import Lifecycle, Removal
from clickhouse_byoc.components.gcp.cloud import gcp_cloud
from clickhouse_byoc.components.gcp.cluster import Cluster, ClusterArgs
from clickhouse_byoc.components.gcp.encryption import Encryption, EncryptionArgs
from clickhouse_byoc.components.gcp.labels import Labels
from clickhouse_byoc.components.gcp.network import Network, NetworkArgs, Subnet
from clickhouse_byoc.components.gcp.node_pool import NodePool
from clickhouse_byoc.components.gcp.service_agents import KeyPurpose, find_service_agents
from clickhouse_byoc.components.gcp.storage import Storage, StorageArgs
from clickhouse_byoc.components.kubernetes.deployment import (
    Addresses,
)
from clickhouse_byoc.components.kubernetes.deployment import (
    Deployment as ClusterDescription,
)
from clickhouse_byoc.components.kubernetes.foundation import Foundation, FoundationArgs
from clickhouse_byoc.components.kubernetes.monitoring import (
    AlertmanagerArgs,
    GrafanaArgs,
    LongTermArgs,
    Monitoring,
    MonitoringArgs,
    PrometheusArgs,
)
from clickhouse_byoc.components.kubernetes.names import (
    Feature as ClusterFeature,
)
from clickhouse_byoc.components.kubernetes.names import (
    Pool as PoolPurpose,
)
from clickhouse_byoc.components.kubernetes.tailscale import SubnetRouter, SubnetRouterArgs
from clickhouse_byoc.gcp.deployment import Deployment
from clickhouse_byoc.gcp.inputs import DeploymentArgs
from clickhouse_byoc.infra.library.errors import ArgumentError
from clickhouse_byoc.infra.library.pipes import Pipe, PipeArgs
from clickhouse_byoc.infra.library.warehouses import Service, ServiceArgs, Warehouse, WarehouseArgs
from clickhouse_byoc.permissions.gcp.deployment import Needs
from clickhouse_byoc.permissions.gcp.names import Scope
from clickhouse_byoc.permissions.names import BucketPurpose

__all__ = [
    "Accounts",
    "AccountsArgs",
    "Addresses",
    "AlertmanagerArgs",
    "ArgumentError",
    "BucketPurpose",
    "Cluster",
    "ClusterArgs",
    "ClusterDescription",
    "ClusterFeature",
    "Deployment",
    "DeploymentArgs",
    "Encryption",
    "EncryptionArgs",
    "Foundation",
    "FoundationArgs",
    "GrafanaArgs",
    "Grants",
    "GrantsArgs",
    "KeyPurpose",
    "Labels",
    "Lifecycle",
    "LongTermArgs",
    "Monitoring",
    "MonitoringArgs",
    "Needs",
    "Network",
    "NetworkArgs",
    "NodePool",
    "Pipe",
    "PipeArgs",
    "PoolPurpose",
    "PrometheusArgs",
    "Removal",
    "Scope",
    "Service",
    "ServiceArgs",
    "Storage",
    "StorageArgs",
    "Subnet",
    "SubnetRouter",
    "SubnetRouterArgs",
    "Warehouse",
    "WarehouseArgs",
    "find_service_agents",
    "gcp_cloud",
]
