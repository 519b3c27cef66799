"""Pulumi components for ClickHouse on AWS: a whole deployment, and its parts.

See docs/library.md.
"""

from clickhouse_byoc.aws.deployment import Deployment
from clickhouse_byoc.aws.inputs import DeploymentArgs
from clickhouse_byoc.components.aws.access import Access, AccessArgs
from clickhouse_byoc.components.aws.bucket import Lifecycle, Removal
from clickhouse_byoc.components.aws.cloud import aws_cloud
from clickhouse_byoc.components.aws.cluster import Cluster, ClusterArgs
from clickhouse_byoc.components.aws.encryption import Encryption, EncryptionArgs
from clickhouse_byoc.components.aws.key_policies import KeyPurpose
from clickhouse_byoc.components.aws.network import Network, NetworkArgs
from clickhouse_byoc.components.aws.node_pool import AmiType, NodePool, PoolPurpose
from clickhouse_byoc.components.aws.storage import Storage, StorageArgs
from clickhouse_byoc.components.aws.tags import Tags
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
from clickhouse_byoc.components.kubernetes.names import Feature as ClusterFeature
from clickhouse_byoc.components.kubernetes.tailscale import SubnetRouter, SubnetRouterArgs
from clickhouse_byoc.infra.library.errors import ArgumentError
from clickhouse_byoc.infra.library.pipes import Pipe, PipeArgs
from clickhouse_byoc.infra.library.warehouses import Service, ServiceArgs, Warehouse, WarehouseArgs
from clickhouse_byoc.permissions.aws.deployment.roles import RoleFeature
from clickhouse_byoc.permissions.aws.names import Scope
from clickhouse_byoc.permissions.aws.trust import Operator
from clickhouse_byoc.permissions.names import BucketPurpose

__all__ = [
    "Access",
    "AccessArgs",
    "Addresses",
    "AlertmanagerArgs",
    "AmiType",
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
    "KeyPurpose",
    "Lifecycle",
    "LongTermArgs",
    "Monitoring",
    "MonitoringArgs",
    "Network",
    "NetworkArgs",
    "NodePool",
    "Operator",
    "Pipe",
    "PipeArgs",
    "PoolPurpose",
    "PrometheusArgs",
    "Removal",
    "RoleFeature",
    "Scope",
    "Service",
    "ServiceArgs",
    "Storage",
    "StorageArgs",
    "SubnetRouter",
    "SubnetRouterArgs",
    "Tags",
    "Warehouse",
    "WarehouseArgs",
    "aws_cloud",
]
