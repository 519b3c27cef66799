"""Pulumi components for ClickHouse on AWS: a whole deployment, and its parts.

See docs/library.md and docs/components.md.
"""

from clickhouse_byoc.aws import inputs
from clickhouse_byoc.aws.deployment import Deployment
from clickhouse_byoc.aws.inputs import DeploymentArgs
from clickhouse_byoc.components.aws.access import Access, AccessArgs
from clickhouse_byoc.components.aws.bucket import Lifecycle, OnlyFromVpc, Removal
from clickhouse_byoc.components.aws.bucket_roles import BucketRoles, BucketRolesArgs
from clickhouse_byoc.components.aws.cloud import aws_cloud, s3
from clickhouse_byoc.components.aws.cluster import Assumed, Cluster, ClusterArgs
from clickhouse_byoc.components.aws.eks_releases import Addon, Support
from clickhouse_byoc.components.aws.encryption import Encryption, EncryptionArgs
from clickhouse_byoc.components.aws.flow_logs import FlowLogTarget
from clickhouse_byoc.components.aws.hub import HubTarget
from clickhouse_byoc.components.aws.key_policies import KeyPurpose
from clickhouse_byoc.components.aws.load_balancers import LoadBalancerController
from clickhouse_byoc.components.aws.network import Network, NetworkArgs
from clickhouse_byoc.components.aws.node_pool import (
    AmiType,
    NodePool,
    PoolPurpose,
    Sizing,
    Taint,
    UpdateStrategy,
)
from clickhouse_byoc.components.aws.peering import PeerSide, PeerVpc
from clickhouse_byoc.components.aws.storage import Replica, Storage, StorageArgs
from clickhouse_byoc.components.aws.tags import Tags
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
from clickhouse_byoc.components.kubernetes.names import Feature as ClusterFeature
from clickhouse_byoc.components.kubernetes.tailscale import SubnetRouter, SubnetRouterArgs
from clickhouse_byoc.contract.destinations import Destination, PortRange
from clickhouse_byoc.contract.hosting import Placement
from clickhouse_byoc.infra.library.errors import ArgumentError
from clickhouse_byoc.infra.library.pipes import Pipe, PipeArgs
from clickhouse_byoc.infra.library.warehouses import Service, ServiceArgs, Warehouse, WarehouseArgs
from clickhouse_byoc.permissions.aws.ci.pipelines import Pipelines
from clickhouse_byoc.permissions.aws.deployment.roles import RoleFeature
from clickhouse_byoc.permissions.aws.names import Scope
from clickhouse_byoc.permissions.aws.rows import Feature as OperatorFeature
from clickhouse_byoc.permissions.aws.trust import Operator
from clickhouse_byoc.permissions.ci import CiSystem
from clickhouse_byoc.permissions.names import BucketPurpose
from clickhouse_byoc.permissions.phases import Phase

__all__ = [
    "Access",
    "AccessArgs",
    "Addon",
    "Addresses",
    "AlertmanagerArgs",
    "AmiType",
    "ArgumentError",
    "Assumed",
    "BucketPurpose",
    "BucketRoles",
    "BucketRolesArgs",
    "CiSystem",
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
    "FlowLogTarget",
    "Foundation",
    "FoundationArgs",
    "GrafanaArgs",
    "HubTarget",
    "KeyPurpose",
    "Lifecycle",
    "LoadBalancerController",
    "LongTermArgs",
    "Monitoring",
    "MonitoringArgs",
    "Network",
    "NetworkArgs",
    "NodePool",
    "ObjectStore",
    "OnlyFromVpc",
    "Operator",
    "OperatorFeature",
    "PeerSide",
    "PeerVpc",
    "Phase",
    "Pipe",
    "PipeArgs",
    "Pipelines",
    "Placement",
    "PoolPurpose",
    "PortRange",
    "PrometheusArgs",
    "Removal",
    "Replica",
    "RoleFeature",
    "Scope",
    "Service",
    "ServiceArgs",
    "Sizing",
    "Storage",
    "StorageArgs",
    "SubnetRouter",
    "SubnetRouterArgs",
    "Support",
    "Tags",
    "Taint",
    "TelemetryArgs",
    "UpdateStrategy",
    "Warehouse",
    "WarehouseArgs",
    "aws_cloud",
    "inputs",
    "s3",
]
