"""A node pool whose nodes have no public address and little access to the project."""

from collections.abc import Mapping
from dataclasses import asdict, dataclass, field

import pulumi
from pulumi_gcp import container

from clickhouse_byoc.components.gcp.labels import Labels
from clickhouse_byoc.components.kubernetes.names import POOL_LABEL, Pool
from clickhouse_byoc.components.pool_limits import warn_of_lower_maximum, warn_of_removal
from clickhouse_byoc.components.recorded import find_recorded
from clickhouse_byoc.permissions.gcp.names import Scope

NODE_POOL = "gcp:container/nodePool:NodePool"
EVERYTHING = "https://www.googleapis.com/auth/cloud-platform"
"""The roles of the account decide what nodes may do, not these older scopes."""
TIMEOUTS = pulumi.CustomTimeouts(update="24h", delete="24h")
"""The provider would give up after two hours, and each drain can take one."""


@dataclass(frozen=True, kw_only=True)
class Taint:
    key: str
    """The key of the taint."""
    effect: str
    """NO_SCHEDULE, PREFER_NO_SCHEDULE or NO_EXECUTE."""
    value: str = ""
    """The value of the taint."""


@dataclass(frozen=True, kw_only=True)
class NodePool:
    """The configuration of a pool. Numbers of nodes are for all zones together."""

    name: str
    """The name of the pool in the cluster."""
    purpose: Pool
    """Whether the nodes run ClickHouse, or everything else."""
    machine_type: str
    """The machine type, such as n2-standard-8."""
    zones: tuple[str, ...]
    """The zones of the nodes."""
    min_nodes: int
    """The lowest number of nodes."""
    max_nodes: int
    """The highest number of nodes."""
    volume_gib: int
    """Size of each node's boot disk."""
    disk_type: str
    """Type of the boot disks, such as pd-balanced."""
    max_surge: int = 1
    """Nodes that an upgrade may add."""
    max_unavailable: int = 0
    """Nodes that may be missing during an upgrade."""
    labels: Mapping[str, str] = field(default_factory=dict)
    """Your own Kubernetes labels of the nodes."""
    taints: tuple[Taint, ...] = ()
    """The owner's taints, which are added to ours."""
    is_arm: bool = False
    """Whether the machine type has ARM processors."""


@dataclass(frozen=True, kw_only=True)
class NodeGroupArgs:
    scope: Scope
    labels: Labels
    pool: NodePool
    cluster: pulumi.Input[str]
    account: pulumi.Input[str]
    key_name: pulumi.Input[str]
    max_pods: int
    after: tuple[pulumi.Resource, ...] = ()


class NodeGroup(pulumi.ComponentResource):
    """GKE repairs and upgrades the nodes, and sets their number."""

    def __init__(
        self, name: str, args: NodeGroupArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:gcp:NodeGroup", name, None, opts)
        pool, scope = args.pool, args.scope
        recorded = find_recorded(NODE_POOL, cluster=scope.cluster_name, name=pool.name)
        limit = (recorded.get("autoscaling") or {}).get("totalMaxNodeCount")
        warn_of_lower_maximum(pool.name, limit, pool.max_nodes, self)
        if left := sorted(set(recorded.get("nodeLocations") or ()) - set(pool.zones)):
            warn_of_removal(pool.name, f"it leaves {', '.join(left)}", self)
        container.NodePool(
            name,
            name=pool.name,
            project=scope.project,
            location=scope.region,
            cluster=args.cluster,
            node_locations=list(pool.zones),
            initial_node_count=-(-pool.min_nodes // len(pool.zones)),
            autoscaling={
                "total_min_node_count": pool.min_nodes,
                "total_max_node_count": pool.max_nodes,
                "location_policy": "BALANCED",
            },
            max_pods_per_node=args.max_pods,
            management={"auto_repair": True, "auto_upgrade": True},
            upgrade_settings={
                "strategy": "SURGE",
                "max_surge": pool.max_surge,
                "max_unavailable": pool.max_unavailable,
            },
            network_config={"enable_private_nodes": True},
            node_config=node_config(args),
            opts=pulumi.ResourceOptions(
                parent=self,
                depends_on=list(args.after),
                ignore_changes=["initialNodeCount"],
                custom_timeouts=TIMEOUTS,
            ),
        )
        self.register_outputs({})


def node_config(args: NodeGroupArgs) -> container.NodePoolNodeConfigArgsDict:
    pool = args.pool
    config: container.NodePoolNodeConfigArgsDict = {
        "machine_type": pool.machine_type,
        "image_type": "COS_CONTAINERD",
        "disk_type": pool.disk_type,
        "disk_size_gb": pool.volume_gib,
        "boot_disk_kms_key": args.key_name,
        "service_account": args.account,
        "oauth_scopes": [EVERYTHING],
        "metadata": {"disable-legacy-endpoints": "true"},
        "workload_metadata_config": {"mode": "GKE_METADATA"},
        "shielded_instance_config": {
            "enable_secure_boot": True,
            "enable_integrity_monitoring": True,
        },
        "labels": {**pool.labels, POOL_LABEL: pool.purpose.value},
        "taints": [asdict(taint) for taint in taints(pool)],
        "resource_labels": args.labels.common(),
    }
    if pool.is_arm:  # GKE would taint the nodes, although all our images run there
        config["taint_config"] = {"architecture_taint_behavior": "NONE"}
    return config


def taints(pool: NodePool) -> tuple[Taint, ...]:
    """Only ClickHouse runs on workload nodes; everything else uses the system pool."""
    if pool.purpose is Pool.SYSTEM:
        return pool.taints
    ours = Taint(key=POOL_LABEL, value=pool.purpose.value, effect="NO_SCHEDULE")
    return (ours, *pool.taints)
