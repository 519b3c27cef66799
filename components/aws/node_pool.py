"""A node pool: EKS node groups with a launch template that restricts access to the nodes."""

from collections.abc import Mapping
from dataclasses import asdict, dataclass, field
from enum import StrEnum

import pulumi
from pulumi_aws import ec2, eks

from clickhouse_byoc.components.aws.pool_size import Size, choose_size
from clickhouse_byoc.components.aws.tags import Tags
from clickhouse_byoc.components.aws.zonal_groups import group_name, shares, zonal_groups
from clickhouse_byoc.permissions.aws.names import Scope

POOL_LABEL = "byoc.clickhouse.dev/pool"
ROOT_DEVICE = "/dev/xvda"
TAGGED_ON_LAUNCH = ("instance", "volume", "network-interface")
TIMEOUTS = pulumi.CustomTimeouts(update="24h", delete="24h")
"""The provider would give up after an hour, and each drain can take 15 minutes."""


class PoolPurpose(StrEnum):
    SYSTEM = "system"
    WORKLOAD = "workload"


class AmiType(StrEnum):
    X86 = "AL2023_x86_64_STANDARD"
    ARM = "AL2023_ARM_64_STANDARD"


class UpdateStrategy(StrEnum):
    DEFAULT = "DEFAULT"
    """Start new nodes before removing old ones."""
    MINIMAL = "MINIMAL"
    """Remove old nodes first."""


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
    """The configuration of a pool."""

    name: str
    """The name of the pool, from which those of its node groups follow."""
    purpose: PoolPurpose
    """Whether the nodes run ClickHouse, or everything else."""
    ami_type: AmiType
    """The node image, which must fit the processors of the instance types."""
    instance_types: tuple[str, ...]
    """The EC2 instance types, such as m7i.2xlarge."""
    zones: tuple[str, ...]
    """The availability zones of the nodes."""
    min_nodes: int
    """The lowest number of nodes in all zones together."""
    desired_nodes: int
    """The number of nodes, until an autoscaler changes it."""
    max_nodes: int
    """The highest number of nodes in all zones together."""
    max_unavailable_percent: int
    """Share of the nodes that an update replaces at once."""
    volume_gib: int
    """Size of each node's root volume."""
    replacement: UpdateStrategy = UpdateStrategy.DEFAULT
    """Whether an update first adds new nodes, or first removes old ones."""
    labels: Mapping[str, str] = field(default_factory=dict)
    """Your own Kubernetes labels of the nodes."""
    taints: tuple[Taint, ...] = ()
    """The owner's taints, which are added to ours."""


class Sizing(StrEnum):
    """What controls the number of nodes."""

    CONFIGURED = "configured"
    AUTOSCALED = "autoscaled"


@dataclass(frozen=True, kw_only=True)
class Group(Size):
    """Node groups that are scaled together."""

    key: str
    """Name suffix if the pool has several groups; empty if it has one."""
    zones: tuple[str, ...]


@dataclass(frozen=True, kw_only=True)
class NodeGroupArgs:
    scope: Scope
    tags: Tags
    pool: NodePool
    cluster_name: pulumi.Input[str]
    version: pulumi.Input[str]
    node_image: str | None = None
    """A release for `version`. Without one, a group keeps its image until its version changes."""
    role_arn: pulumi.Input[str]
    subnet_ids: Mapping[str, pulumi.Input[str]]
    """The keys are zones."""
    volume_key_arn: pulumi.Input[str]
    sizing: Sizing = Sizing.CONFIGURED
    after: tuple[pulumi.Resource, ...] = field(default=())
    """Add-ons that nodes need to become ready."""


class NodeGroup(pulumi.ComponentResource):
    """Nodes with encrypted volumes, whose pods cannot use the nodes' AWS credentials."""

    def __init__(
        self, name: str, args: NodeGroupArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("byoc:aws:NodeGroup", name, None, opts)
        full_name = group_name(args.scope.cluster_name, args.pool.name, "")
        template = create_launch_template(name, full_name, args, self)
        for group in groups(args.pool, args.sizing, args.scope.region):
            create_node_group(name, group, args, template, self)
        self.register_outputs({})


def groups(pool: NodePool, sizing: Sizing, region: str) -> tuple[Group, ...]:
    """EKS adds the tags that a cluster autoscaler needs to find the groups."""
    by_key = {"": pool.zones}
    if sizing is Sizing.AUTOSCALED:
        by_key = zonal_groups(pool.zones, region)
    numbers = (pool.min_nodes, pool.desired_nodes, pool.max_nodes)
    split = zip(*(shares(number, len(by_key)) for number in numbers), strict=True)
    return tuple(
        Group(key=key, zones=zones, min_nodes=least, desired_nodes=wanted, max_nodes=most)
        for (key, zones), (least, wanted, most) in zip(by_key.items(), split, strict=True)
    )


def create_node_group(
    name: str,
    group: Group,
    args: NodeGroupArgs,
    template: ec2.LaunchTemplate,
    parent: pulumi.Resource,
) -> None:
    pool = args.pool
    full_name = group_name(args.scope.cluster_name, pool.name, group.key)
    desired_size, sized = choose_size(
        args.scope.cluster_name,
        full_name,
        group,
        is_autoscaled=args.sizing is Sizing.AUTOSCALED,
        after=args.after,
        parent=parent,
    )
    eks.NodeGroup(
        f"{name}-{group.key}" if group.key else name,
        cluster_name=args.cluster_name,
        node_group_name=full_name,
        node_role_arn=args.role_arn,
        subnet_ids=[args.subnet_ids[zone] for zone in group.zones],
        version=args.version,
        release_version=args.node_image,
        ami_type=pool.ami_type.value,
        capacity_type="ON_DEMAND",
        instance_types=list(pool.instance_types),
        launch_template={"id": template.id, "version": template.latest_version.apply(str)},
        scaling_config={
            "min_size": group.min_nodes,
            "desired_size": desired_size,
            "max_size": group.max_nodes,
        },
        update_config={
            "max_unavailable_percentage": pool.max_unavailable_percent,
            "update_strategy": pool.replacement.value,
        },
        labels={**pool.labels, POOL_LABEL: pool.purpose.value},
        taints=[asdict(taint) for taint in taints(pool)] or None,
        tags=args.tags.named(full_name),
        opts=pulumi.ResourceOptions(
            parent=parent, depends_on=list(args.after), custom_timeouts=TIMEOUTS
        ).merge(sized),
    )


def taints(pool: NodePool) -> tuple[Taint, ...]:
    """Only ClickHouse runs on workload nodes; everything else uses the system pool."""
    if pool.purpose is PoolPurpose.SYSTEM:
        return pool.taints
    ours = Taint(key=POOL_LABEL, value=pool.purpose.value, effect="NO_SCHEDULE")
    return (ours, *pool.taints)


def create_launch_template(
    name: str, full_name: str, args: NodeGroupArgs, parent: pulumi.Resource
) -> ec2.LaunchTemplate:
    tags = args.tags.named(full_name)
    return ec2.LaunchTemplate(
        name,
        name=full_name,
        description=f"Nodes of the pool {args.pool.name}: deployment {args.scope.name}",
        update_default_version=True,
        metadata_options={
            "http_endpoint": "enabled",
            "http_tokens": "required",
            "http_put_response_hop_limit": 1,
            "instance_metadata_tags": "disabled",
        },
        block_device_mappings=[
            {
                "device_name": ROOT_DEVICE,
                "ebs": {
                    "volume_type": "gp3",
                    "volume_size": args.pool.volume_gib,
                    "encrypted": "true",
                    "kms_key_id": args.volume_key_arn,
                    "delete_on_termination": "true",
                },
            }
        ],
        tag_specifications=[{"resource_type": kind, "tags": tags} for kind in TAGGED_ON_LAUNCH],
        tags=tags,
        opts=pulumi.ResourceOptions(parent=parent),
    )
