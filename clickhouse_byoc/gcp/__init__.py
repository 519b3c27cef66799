"""Pulumi components for ClickHouse on Google Cloud: a whole deployment, and its parts.

See docs/library.md and docs/components.md.
"""

from clickhouse_byoc.components.gcp.accounts import Accounts, AccountsArgs, Grants, GrantsArgs
from clickhouse_byoc.components.gcp.bucket import Lifecycle, Removal
from clickhouse_byoc.components.gcp.cloud import gcp_cloud, gcs
from clickhouse_byoc.components.gcp.cluster import Cluster, ClusterArgs
from clickhouse_byoc.components.gcp.encryption import Encryption, EncryptionArgs
from clickhouse_byoc.components.gcp.labels import Labels
from clickhouse_byoc.components.gcp.maintenance import Exclusion, Window
from clickhouse_byoc.components.gcp.network import Network, NetworkArgs, Subnet
from clickhouse_byoc.components.gcp.node_pool import NodePool, Taint
from clickhouse_byoc.components.gcp.service_agents import KeyPurpose, find_service_agents
from clickhouse_byoc.components.gcp.storage import Storage, StorageArgs
from clickhouse_byoc.components.kubernetes.cloud import Cloud, ObjectStore
from clickhouse_byoc.components.kubernetes.cluster_description import ClusterDescription
from clickhouse_byoc.components.kubernetes.deployment import Addresses
from clickhouse_byoc.components.kubernetes.foundation import Foundation, FoundationArgs
from clickhouse_byoc.components.kubernetes.monitoring import (
    AlertmanagerArgs,
    EmailArgs,
    GrafanaArgs,
    LongTermArgs,
    Monitoring,
    MonitoringArgs,
    PrometheusArgs,
    TelemetryArgs,
)
from clickhouse_byoc.components.kubernetes.names import (
    Feature as ClusterFeature,
)
from clickhouse_byoc.components.kubernetes.names import (
    Pool as PoolPurpose,
)
from clickhouse_byoc.components.kubernetes.tailscale import SubnetRouter, SubnetRouterArgs
from clickhouse_byoc.contract.destinations import Destination, PortRange
from clickhouse_byoc.contract.hosting import Placement
from clickhouse_byoc.gcp import inputs
from clickhouse_byoc.gcp.deployment import Deployment
from clickhouse_byoc.gcp.inputs import DeploymentArgs
from clickhouse_byoc.infra.library.errors import ArgumentError
from clickhouse_byoc.infra.library.pipes import Pipe, PipeArgs
from clickhouse_byoc.infra.library.warehouses import Service, ServiceArgs, Warehouse, WarehouseArgs
from clickhouse_byoc.permissions.gcp.deployment import IdentityKind, Needs
from clickhouse_byoc.permissions.gcp.names import Scope
from clickhouse_byoc.permissions.names import BucketPurpose

__all__ = [
    "Accounts",
    "AccountsArgs",
    "Addresses",
    "AlertmanagerArgs",
    "ArgumentError",
    "BucketPurpose",
    "Cloud",
    "Cluster",
    "ClusterArgs",
    "ClusterDescription",
    "ClusterFeature",
    "Deployment",
    "DeploymentArgs",
    "Destination",
    "EmailArgs",
    "Encryption",
    "EncryptionArgs",
    "Exclusion",
    "Foundation",
    "FoundationArgs",
    "GrafanaArgs",
    "Grants",
    "GrantsArgs",
    "IdentityKind",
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
    "ObjectStore",
    "Pipe",
    "PipeArgs",
    "Placement",
    "PoolPurpose",
    "PortRange",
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
    "Taint",
    "TelemetryArgs",
    "Warehouse",
    "WarehouseArgs",
    "Window",
    "find_service_agents",
    "gcp_cloud",
    "gcs",
    "inputs",
]
