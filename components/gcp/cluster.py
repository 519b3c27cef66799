"""The cluster layer: GKE with private nodes, reached by a name whose access IAM decides."""

from dataclasses import dataclass

import pulumi
from pulumi_gcp import container

from clickhouse_byoc.components.gcp.kubeconfig import kubeconfig
from clickhouse_byoc.components.gcp.labels import Labels
from clickhouse_byoc.components.gcp.maintenance import Exclusion, Window, maintenance_policy
from clickhouse_byoc.components.gcp.network import Subnet
from clickhouse_byoc.components.gcp.node_pool import EVERYTHING, NodeGroup, NodeGroupArgs, NodePool
from clickhouse_byoc.components.kubernetes.names import Pool
from clickhouse_byoc.components.skipped import unknown_if_skipped
from clickhouse_byoc.permissions.gcp.names import Scope

CONTROL_PLANE_LOGS = ("SYSTEM_COMPONENTS", "APISERVER", "CONTROLLER_MANAGER", "SCHEDULER")


@dataclass(frozen=True, kw_only=True)
class ClusterArgs:
    scope: Scope
    """The name and the place from which the names of the resources follow."""
    labels: Labels
    """Labels of the resources."""
    subnet: Subnet
    """The `subnet` of `Network`, or a description of your own."""
    zones: tuple[str, ...]
    """The zones of the cluster."""
    release_channel: str
    """GKE's release channel, such as REGULAR."""
    version: str | None = None
    """Lowest version of the control plane; None for the channel's default."""
    max_pods: int = 32
    """The most pods on one node."""
    window: Window | None = None
    """When GKE may upgrade the cluster; at any time if not set."""
    exclusions: tuple[Exclusion, ...] = ()
    """Days on which GKE does not upgrade the cluster."""
    pools: tuple[NodePool, ...]
    """The node pools."""
    node_account: pulumi.Input[str]
    """The email of the nodes' service account: `node` in `emails` of `Accounts`."""
    secrets_key: pulumi.Input[str]
    """The Cloud KMS key for Kubernetes Secrets."""
    volumes_key: pulumi.Input[str]
    """The Cloud KMS key for the disks of nodes."""
    deletion_protection: bool = True
    """Whether the provider refuses to delete the cluster."""
    accepts_kubernetes_tokens: bool = False
    """Whether tokens of Kubernetes service accounts work from outside, without IAM."""
    service_account: str | None = None
    """The account that accesses the cluster, if it is not the caller's own."""
    after: tuple[pulumi.Resource, ...] = ()
    """Resources that nodes and pods need until the last one is deleted."""


class Cluster(pulumi.ComponentResource):
    """The API server has no IP address that clients can use. Who may connect to its name is
    decided by IAM."""

    cluster_name: pulumi.Output[str]
    endpoint: pulumi.Output[str]
    workload_pool: pulumi.Output[str]
    kubeconfig: pulumi.Output[str]
    """A Pulumi secret, although it has no credentials: clients get a token with their own."""

    def __init__(
        self, name: str, args: ClusterArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:gcp:Cluster", name, None, opts)
        self._name, self._args = name, args
        self._child = pulumi.ResourceOptions(parent=self)
        cluster = self._create_cluster()
        self.cluster_name = cluster.name
        self._create_pools()
        self.workload_pool = cluster.workload_identity_config.workload_pool
        endpoints = unknown_if_skipped(cluster.control_plane_endpoints_config)
        self.endpoint = endpoints.dns_endpoint_config.endpoint
        plain = self.endpoint.apply(self._kubeconfig)
        self.kubeconfig = pulumi.Output.secret(plain)
        self.register_outputs(
            {
                "cluster_name": self.cluster_name,
                "endpoint": self.endpoint,
                "kubeconfig": plain,  # commands read it without decrypting the state
            }
        )

    def _create_cluster(self) -> container.Cluster:
        args, scope = self._args, self._args.scope
        tokens = {"enable_k8s_tokens_via_dns": True} if args.accepts_kubernetes_tokens else {}
        return container.Cluster(
            self._name,
            name=scope.cluster_name,
            project=scope.project,
            location=scope.region,
            node_locations=list(args.zones),
            # GKE creates every cluster with a pool; the deployment's own pools replace it.
            initial_node_count=1,
            remove_default_node_pool=True,
            node_config={
                "service_account": args.node_account,
                "oauth_scopes": [EVERYTHING],
                "boot_disk_kms_key": args.volumes_key,
                "disk_type": args.pools[0].disk_type,
                "machine_type": args.pools[0].machine_type,
                "shielded_instance_config": {"enable_secure_boot": True},
                "workload_metadata_config": {"mode": "GKE_METADATA"},
            },
            network=args.subnet.network,
            subnetwork=args.subnet.subnetwork,
            networking_mode="VPC_NATIVE",
            ip_allocation_policy={
                "cluster_secondary_range_name": args.subnet.pods_range,
                "services_secondary_range_name": args.subnet.services_range,
            },
            default_max_pods_per_node=args.max_pods,
            datapath_provider="ADVANCED_DATAPATH",
            enable_l4_ilb_subsetting=True,
            private_cluster_config={"enable_private_nodes": True},
            control_plane_endpoints_config={
                "dns_endpoint_config": {"allow_external_traffic": True, **tokens},
                "ip_endpoints_config": {"enabled": False},
            },
            workload_identity_config={"workload_pool": scope.workload_pool},
            database_encryption={"state": "ENCRYPTED", "key_name": args.secrets_key},
            enable_shielded_nodes=True,
            enable_legacy_abac=False,
            release_channel={"channel": args.release_channel},
            min_master_version=args.version,
            maintenance_policy=maintenance_policy(args.window, args.exclusions),
            logging_config={"enable_components": list(CONTROL_PLANE_LOGS)},
            monitoring_config={
                "enable_components": ["SYSTEM_COMPONENTS"],
                "managed_prometheus": {"enabled": False},
            },
            addons_config={
                "gce_persistent_disk_csi_driver_config": {"enabled": True},
                # Publishes services over Private Service Connect.
                "http_load_balancing": {"disabled": False},
            },
            resource_labels=args.labels.common(),
            deletion_protection=args.deletion_protection,
            opts=pulumi.ResourceOptions(
                parent=self,
                depends_on=list(args.after),
                # Only the first pool uses these, and it is deleted at once.
                ignore_changes=["nodeConfig", "initialNodeCount"],
            ),
        )

    def _create_pools(self) -> None:
        """System pools come first, so that the controller is running while the others are
        upgraded."""
        args = self._args
        first: list[pulumi.Resource] = []
        for pool in sorted(args.pools, key=lambda pool: pool.purpose is not Pool.SYSTEM):
            is_system = pool.purpose is Pool.SYSTEM
            group = NodeGroup(
                f"{self._name}-pool-{pool.name}",
                NodeGroupArgs(
                    scope=args.scope,
                    labels=args.labels,
                    pool=pool,
                    cluster=self.cluster_name,
                    account=args.node_account,
                    key_name=args.volumes_key,
                    max_pods=args.max_pods,
                    after=() if is_system else tuple(first),
                ),
                self._child,
            )
            first += [group] if is_system else []

    def _kubeconfig(self, endpoint: str) -> str:
        return kubeconfig(
            cluster=self._args.scope.cluster_name,
            endpoint=endpoint,
            service_account=self._args.service_account,
        )
