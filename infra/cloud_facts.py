"""Values that the cluster layers get from the cloud layers."""

from dataclasses import dataclass, field

import pulumi

from clickhouse_byoc.components.kubernetes.cloud import (
    Cloud,
    DnsSolver,
    KeyService,
    NodeGroups,
    ObjectStore,
)
from clickhouse_byoc.components.kubernetes.deployment import Addresses
from clickhouse_byoc.components.kubernetes.monitoring import TelemetryArgs
from clickhouse_byoc.components.kubernetes.platform import Buckets


@dataclass(frozen=True, kw_only=True)
class PrivateService:
    """Offers the private load balancer to networks that are not connected to the deployment's."""

    domain: str
    """Host names of services are below this domain."""
    waits_for_load_balancer: bool
    """Whether it offers the cluster's own load balancer, and not an external one."""


@dataclass(frozen=True, kw_only=True)
class CloudFacts:
    cloud: Cloud
    account: str
    """The account or project, by its ID."""
    addresses: Addresses
    buckets: Buckets
    metrics_store: ObjectStore
    private_networks: tuple[str, ...]
    """The deployment's network and its peers."""
    data_keys: KeyService | None = None
    node_groups: NodeGroups | None = None
    """The value is None if no autoscaler is installed."""
    kubernetes_version: pulumi.Input[str] | None = None
    """The autoscaler needs this. An existing cluster may run another version than a new one
    gets."""
    largest_replica_gib: int | None = None
    """What the node groups can hold; None if it is not known."""
    dns_solver: DnsSolver | None = None
    tls_secret: str | None = None
    """The Secret of the ingress, if it is a copy of the one that the stack file names."""
    private_service: PrivateService | None = None
    readers: str | None = None
    """Kubernetes group of the role that plans and checks for drift."""
    cert_manager: tuple[pulumi.Resource, ...] = ()
    """The resource that installs its custom resource definitions."""
    telemetry: TelemetryArgs = field(default_factory=TelemetryArgs)
    """The destinations of the services' state and usage data."""
