"""Arguments of the platform layer."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from datetime import date
from typing import Any

import pulumi

from clickhouse_byoc.components.earlier_arguments import (
    accepts_earlier,
    earlier_name,
    resolve_fields,
)
from clickhouse_byoc.components.errors import ConfigError
from clickhouse_byoc.components.kubernetes.cloud import (
    DnsSolver,
    KeyService,
    LoadBalancers,
    NodeGroups,
    StorageClass,
)
from clickhouse_byoc.components.kubernetes.deployment import Deployment, require_cidr
from clickhouse_byoc.components.kubernetes.images import AUTOSCALER_RELEASES
from clickhouse_byoc.components.kubernetes.names import (
    DEFAULT_TLS_SECRET,
    LETS_ENCRYPT,
    Autoscaling,
)


def __getattr__(name: str) -> Any:
    return earlier_name(name)


@dataclass(frozen=True, kw_only=True)
class Buckets:
    """Names of the deployment's buckets."""

    data: pulumi.Input[str]
    backup: pulumi.Input[str]
    monitoring: pulumi.Input[str]
    deleted_objects_days: int = 7
    """How long the buckets keep them."""
    backup_copy_days: int = 0
    """How long another region keeps copies of backups; 0 without copies. For cost reports."""
    backup_expiry_days: int | None = None
    """The backup bucket deletes objects of this age; None if it does not, or if that is unknown."""
    warehouse_backups: tuple[pulumi.Input[str], ...] = ()
    """The backup buckets of single warehouses, which have the same rule."""
    identities: tuple[tuple[str, pulumi.Input[str], pulumi.Input[str]], ...] = ()
    """The pool of accounts for warehouses, each with its data bucket and its backup bucket."""


@dataclass(frozen=True, kw_only=True)
class LoadBalancerArgs:
    source_ranges: tuple[str, ...]
    """Networks that may connect. Never empty, because a load balancer that nobody may use is not
    created."""
    hosts: tuple[str, ...] = ()
    """DNS names that external-dns points to it."""
    offered: bool = False
    """If true, an endpoint service also offers the load balancer, and Pulumi always waits until it
    is ready."""

    def __post_init__(self) -> None:
        if not self.source_ranges:
            raise ConfigError(
                "source_ranges", "is empty; list the networks that may connect, or leave it out"
            )
        for cidr in self.source_ranges:
            require_cidr("source_ranges", cidr)


@dataclass(frozen=True, kw_only=True)
class Route:
    """Routes clients that connect to one of `hosts` to the Service `service` in `namespace`."""

    service: str
    namespace: str
    hosts: tuple[str, ...]
    shown_host: str = ""
    """The host name that is advertised to clients. It has a DNS record."""


@dataclass(frozen=True, kw_only=True)
class MetricsEndpointArgs:
    """Serves the metrics of all services to scrapers outside the cluster."""

    host: str
    tokens: pulumi.Input[str]
    """Separated by spaces; each one authorizes a scraper."""


@accepts_earlier({"controller": "load_balancers"})
@dataclass(frozen=True, kw_only=True)
class IngressArgs:
    public: LoadBalancerArgs | None = None
    private: LoadBalancerArgs | None = None
    host_patterns: tuple[str, ...] = ()
    """Host names of every service, such as "{service}.db.example.com". The first one is advertised
    to clients."""
    private_link_domain: str = ""
    """Domain of the host names whose clients arrive over a private link. Their own addresses are
    hidden, so the routing treats them as one client."""
    routes: tuple[Route, ...] = ()
    """Further host names of single services."""
    tls_secret: str = DEFAULT_TLS_SECRET
    """Secret in byoc-ingress with tls.crt and tls.key; created if `certificates` is set."""
    metrics: MetricsEndpointArgs | None = None
    """Requires the monitoring layer."""
    mysql: bool = False
    """Adds port 3306, for services that have the MySQL interface."""
    replicas: int = 2
    load_balancers: LoadBalancers | None = None
    """Replaces the annotations of the deployment's cloud."""

    def __post_init__(self) -> None:
        if self.public is None and self.private is None:
            raise ConfigError("ingress", "has no load balancer; set public or private, or omit it")


@accepts_earlier({"hosted_zone_id": "solver"})
@dataclass(frozen=True, kw_only=True)
class CertificatesArgs:
    """A wildcard certificate through ACME with DNS validation; requires cert-manager."""

    domain: str
    email: str
    solver: DnsSolver
    subdomains: tuple[str, ...] = ()
    """Subdomains that need their own wildcard, because a wildcard covers only one label."""
    server: str = LETS_ENCRYPT
    after: tuple[pulumi.Resource, ...] = ()
    """The resource that installs cert-manager's custom resource definitions."""


@dataclass(frozen=True, kw_only=True)
class IssuerArgs:
    """A wildcard certificate from a ClusterIssuer of cert-manager that exists already."""

    name: str
    domain: str
    subdomains: tuple[str, ...] = ()


@dataclass(frozen=True, kw_only=True)
class AdmissionArgs:
    """The specs of a ValidatingAdmissionPolicy and its binding, which have the same name."""

    name: str
    policy: Mapping[str, Any]
    binding: Mapping[str, Any]


@accepts_earlier({"cluster_name": "groups"})
@dataclass(frozen=True, kw_only=True)
class ClusterAutoscalerArgs:
    kubernetes_version: pulumi.Input[str]
    groups: NodeGroups

    def __post_init__(self) -> None:
        version = self.kubernetes_version
        oldest = min(AUTOSCALER_RELEASES)
        if isinstance(version, str) and not (
            re.fullmatch(r"1\.[1-9]\d", version) and version >= oldest
        ):
            raise ConfigError(
                "kubernetes_version",
                f"{version!r} has no autoscaler release; use {oldest} or later",
            )


@dataclass(frozen=True, kw_only=True)
class PlatformArgs:
    deployment: Deployment
    buckets: Buckets
    crds: tuple[Mapping[str, Any], ...]
    """CustomResourceDefinition documents of Warehouse and Service."""
    data_keys: KeyService | None = None
    """The value is None if warehouses cannot be encrypted."""
    admission: tuple[AdmissionArgs, ...] = ()
    """Admission policies that apply to every user."""
    readers: str | None = None
    """Group with read-only access; None if there is none."""
    storage_class: StorageClass | None = None
    """Replaces the storage class of the deployment's cloud."""
    ingress: IngressArgs | None = None
    certificates: CertificatesArgs | IssuerArgs | None = None
    cluster_autoscaler: ClusterAutoscalerArgs | None = None
    """With None, the number of nodes changes only through the stack."""
    autoscaling: Autoscaling = Autoscaling.APPLY
    releases: Mapping[str, date] = field(default_factory=dict)
    """ClickHouse versions that warehouses can be upgraded to, with their release dates."""
    await_workloads: bool = True
    """Wait until ingress and autoscaler are ready. Controller and activator are always awaited."""

    def __post_init__(self) -> None:
        resolve_fields(self, "ingress", "certificates", "cluster_autoscaler")
        if self.ingress is not None and self.ingress.load_balancers is not None:
            cloud = replace(self.deployment.cloud, load_balancers=self.ingress.load_balancers)
            object.__setattr__(self, "deployment", replace(self.deployment, cloud=cloud))
        if self.certificates is not None and self.ingress is None:
            raise ConfigError("certificates", "needs an ingress; set ingress as well")
