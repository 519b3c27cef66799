"""Values that the Kubernetes components need from the cloud. The cloud's own folder in
`components` creates them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from clickhouse_byoc.components.kubernetes.names import Namespace, ServiceAccount
from clickhouse_byoc.contract.hosting import Hosting, Placement
from clickhouse_byoc.contract.server_cloud import StorageType
from clickhouse_byoc.contract.volume import IOPS_BY_THROUGHPUT

# Loading the Pulumi SDK takes a second, and reading the configuration does not need it.
if TYPE_CHECKING:
    import pulumi

PULL_SECRET = "kubernetes.io/dockerconfigjson"  # noqa: S105 - the type of a Secret


@dataclass(frozen=True, kw_only=True)
class PodIdentity:
    """How a pod gets cloud credentials without a stored key."""

    agent: str | None
    """Address range of the node agent that gives credentials to pods. Without an agent, pods ask
    the cloud's token service on port 443."""
    annotations: Mapping[ServiceAccount, Mapping[str, pulumi.Input[str]]] = field(
        default_factory=dict
    )
    """These are for clouds in which the service account names the identity of its pods."""
    more_ports: tuple[int, ...] = ()
    """TCP ports of the agent besides 80."""
    labels: Mapping[str, str] = field(default_factory=dict)
    """Labels that the pods of an account with annotations need to get their identity."""


@dataclass(frozen=True, kw_only=True)
class PodNetwork:
    """What network policies must know about the cluster's network plugin."""

    dns_apps: tuple[str, ...] = ("kube-dns",)
    """Values of the label k8s-app of the pods in kube-system that may receive DNS queries."""
    matches_by_address: bool = True
    """Whether an address range in a policy also matches the cluster's own pods and nodes."""
    node_dns_cidrs: tuple[str, ...] = ()
    """Addresses of a DNS cache that runs on the node itself, and not in a pod. Only for Cilium,
    because a CiliumNetworkPolicy allows the queries."""


@dataclass(frozen=True, kw_only=True)
class StorageClass:
    """Storage class for the deployment's volumes: encrypted and expandable."""

    name: str
    provisioner: str
    parameters: Mapping[str, pulumi.Input[str]]
    performance: Mapping[str, str] = field(default_factory=dict)
    """More parameters for faster classes, with {mib_s} and {iops} in their values. Empty if the
    throughput of a volume follows from its size."""
    kept_parameters: tuple[str, ...] = ()
    """Parameters that an existing class keeps as they are, because a change would replace it."""

    @property
    def faster(self) -> dict[int, StorageClass]:
        """Returns the faster storage classes, keyed by throughput in MiB/s."""
        return {
            mib_s: StorageClass(
                name=f"{self.name}-{mib_s}",
                provisioner=self.provisioner,
                parameters={
                    **self.parameters,
                    **{k: v.format(mib_s=mib_s, iops=iops) for k, v in self.performance.items()},
                },
                kept_parameters=self.kept_parameters,
            )
            for mib_s, iops in IOPS_BY_THROUGHPUT.items()
            if self.performance
        }


@dataclass(frozen=True, kw_only=True)
class LoadBalancers:
    """Service annotations that create a load balancer, for the controller in use."""

    public: Mapping[str, pulumi.Input[str]]
    private: Mapping[str, pulumi.Input[str]]
    offered: Mapping[str, str] = field(default_factory=dict)
    """The annotations of a load balancer that an endpoint service also offers to other networks."""
    proxy_protocol_from: tuple[str, ...] = ()
    """Networks of load balancers that hide the addresses of clients, and send them in a PROXY
    protocol header instead."""
    service_type: str = "LoadBalancer"


@dataclass(frozen=True, kw_only=True)
class OwnSecret:
    """A Secret that is written into namespaces of the deployment."""

    name: str
    namespaces: tuple[Namespace, ...]
    texts: Mapping[str, pulumi.Input[str]]
    type: str = "Opaque"


@dataclass(frozen=True, kw_only=True)
class Guest:
    """Settings for a cluster that the deployment did not create and that it shares with others."""

    hosting: Hosting
    system_nodes: Placement = field(default_factory=Placement)
    secrets: tuple[OwnSecret, ...] = ()
    store_port: int = 443
    store_namespace: str | None = None
    """The namespace of an object store that runs in the cluster."""
    dns_cidrs: tuple[str, ...] = ()
    """Resolvers besides the cluster's DNS pods."""
    verifies_kubelets: bool = True

    @property
    def pull_secrets(self) -> list[dict[str, str]]:
        return [{"name": each.name} for each in self.secrets if each.type == PULL_SECRET]


@dataclass(frozen=True, kw_only=True)
class Cloud:
    """What differs between clouds in a cluster. `aws_cloud` and `gcp_cloud` return one."""

    name: str
    pod_identity: PodIdentity
    storage_class: StorageClass
    load_balancers: LoadBalancers
    environment: Mapping[str, str] = field(default_factory=dict)
    """Variables of the deployment's own programs, which call the cloud."""
    pod_network: PodNetwork = field(default_factory=PodNetwork)
    storage_type: StorageType = StorageType.S3
    guest: Guest | None = None
    owner_tags: pulumi.Output[dict[str, str]] | None = None
    """Tags that the controller adds to existing volumes and load balancers."""


@dataclass(frozen=True, kw_only=True)
class DnsSolver:
    """How cert-manager proves ownership of the domain, with its own identity."""

    provider: str
    """Name of the solver in cert-manager."""
    settings: Mapping[str, Any]


@dataclass(frozen=True, kw_only=True)
class ObjectStore:
    """Bucket configuration for Thanos, which uses the identity of its pod."""

    type: str
    """Name of the bucket type in Thanos."""
    bucket: pulumi.Input[str] | None
    """The value is None for a type that names its bucket in `settings`."""
    settings: Mapping[str, Any]
    """They may hold outputs."""
    environment: Mapping[str, str] = field(default_factory=dict)
    """Variables of the containers that use the bucket."""
    restarts_with: tuple[pulumi.Input[str], ...] = ()
    """Keys that Thanos reads only at its start."""


@dataclass(frozen=True, kw_only=True)
class KeyService:
    """The key that encrypts the data keys of encrypted warehouses, and the identity that
    decrypts them."""

    key: pulumi.Input[str]
    opener: pulumi.Input[str]
    """An identity whose only permission is to decrypt data keys."""


@dataclass(frozen=True, kw_only=True)
class NodeGroups:
    """How the cluster autoscaler finds its node groups."""

    flags: tuple[str, ...]
    environment: Mapping[str, str]
