"""Permissions for the EKS cluster, its nodes' launch templates and its access entries."""

from clickhouse_byoc.permissions.aws.conditions import (
    CARRIES_TAG,
    CREATED_WITH_TAG,
    IN_ACCOUNT,
    IN_REGION,
    KEEPS_TAG,
    OF_CLUSTER,
    equals,
)
from clickhouse_byoc.permissions.aws.rows import Condition, Grant, grants
from clickhouse_byoc.permissions.phases import (
    ALWAYS,
    CHANGE,
    CHANGE_AND_TAKE_DOWN,
    SET_UP,
    TAKE_DOWN,
    Phase,
)

EKS = "arn:{partition}:eks:{region}:{account}:"
CLUSTER_ARN = EKS + "cluster/{cluster}"
NODE_GROUP = EKS + "nodegroup/{cluster}/*/*"
ADDON = EKS + "addon/{cluster}/*/*"
IDENTITY = EKS + "podidentityassociation/{cluster}/*"
ENTRY = EKS + "access-entry/{cluster}/*/*/*/*"
EVERYTHING = (CLUSTER_ARN, NODE_GROUP, ADDON, IDENTITY, ENTRY)

EC2 = "arn:{partition}:ec2:{region}:{account}:"
TEMPLATE = EC2 + "launch-template/*"

ADMIN_POLICY = "arn:{partition}:eks::aws:cluster-access-policy/AmazonEKSClusterAdminPolicy"


def cluster_grants(
    actions: str, *resources: str, phases: frozenset[Phase], conditions: tuple[Condition, ...] = ()
) -> tuple[Grant, ...]:
    return tuple(
        grants(actions, *resources, component="cluster", conditions=conditions, phases=phases)
    )


def read_grants(actions: str, *resources: str) -> tuple[Grant, ...]:
    """A resource loses its tag while it is being deleted, so reading it is allowed by name."""
    return cluster_grants(actions, *resources, phases=ALWAYS, conditions=(IN_ACCOUNT,))


def tagged_grants(actions: str, *resources: str, phases: frozenset[Phase]) -> tuple[Grant, ...]:
    return cluster_grants(actions, *resources, phases=phases, conditions=(CARRIES_TAG,))


CLUSTER = (
    *read_grants("eks: DescribeCluster DescribeUpdate", CLUSTER_ARN),
    *read_grants("eks: DescribeNodegroup DescribeUpdate", NODE_GROUP),
    *read_grants("eks: DescribeAddon DescribeUpdate", ADDON),
    *read_grants("eks: DescribePodIdentityAssociation", IDENTITY),
    *read_grants("eks: ListPodIdentityAssociations", CLUSTER_ARN),
    *read_grants("eks: DescribeAccessEntry ListAssociatedAccessPolicies", ENTRY),
    *cluster_grants(
        "eks: CreateCluster", CLUSTER_ARN, phases=SET_UP, conditions=(CREATED_WITH_TAG,)
    ),
    *cluster_grants(
        "eks: CreateNodegroup CreateAddon CreatePodIdentityAssociation CreateAccessEntry",
        CLUSTER_ARN,
        phases=CHANGE,
        conditions=(CREATED_WITH_TAG,),
    ),
    *cluster_grants(
        "eks: TagResource",
        *EVERYTHING,
        phases=CHANGE,
        conditions=(CREATED_WITH_TAG,),
    ),
    *cluster_grants(
        "eks: TagResource UntagResource",
        *EVERYTHING,
        phases=CHANGE,
        conditions=(CARRIES_TAG, KEEPS_TAG),
    ),
    *tagged_grants("eks: UpdateClusterConfig UpdateClusterVersion", CLUSTER_ARN, phases=CHANGE),
    *tagged_grants("eks: UpdateNodegroupConfig UpdateNodegroupVersion", NODE_GROUP, phases=CHANGE),
    *tagged_grants("eks: UpdateAddon", ADDON, phases=CHANGE),
    *tagged_grants("eks: UpdatePodIdentityAssociation", IDENTITY, phases=CHANGE),
    *cluster_grants(
        "eks: AssociateAccessPolicy",
        ENTRY,
        phases=CHANGE,
        conditions=(CARRIES_TAG, equals("eks:policyArn", ADMIN_POLICY)),
    ),
    *tagged_grants(
        "eks: DisassociateAccessPolicy DeleteAccessEntry", ENTRY, phases=CHANGE_AND_TAKE_DOWN
    ),
    *tagged_grants("eks: DeletePodIdentityAssociation", IDENTITY, phases=CHANGE_AND_TAKE_DOWN),
    *tagged_grants("eks: DeleteAddon", ADDON, phases=CHANGE_AND_TAKE_DOWN),
    *tagged_grants("eks: DeleteNodegroup", NODE_GROUP, phases=CHANGE_AND_TAKE_DOWN),
    *tagged_grants("eks: DeleteCluster", CLUSTER_ARN, phases=TAKE_DOWN),
    *grants(
        "ec2: DescribeLaunchTemplates DescribeLaunchTemplateVersions",
        "*",
        component="cluster",
        conditions=(IN_REGION,),
        reason="Describe calls of EC2 do not support resources.",
    ),
    *cluster_grants(
        "ec2: CreateLaunchTemplate", TEMPLATE, phases=CHANGE, conditions=(CREATED_WITH_TAG,)
    ),
    *tagged_grants(
        "ec2: CreateLaunchTemplateVersion ModifyLaunchTemplate", TEMPLATE, phases=CHANGE
    ),
    *tagged_grants("ec2: DeleteLaunchTemplate", TEMPLATE, phases=CHANGE_AND_TAKE_DOWN),
    *cluster_grants(
        "ec2: RunInstances",
        EC2 + "instance/*",
        EC2 + "volume/*",
        EC2 + "network-interface/*",
        phases=CHANGE,
        conditions=(CREATED_WITH_TAG,),
    ),
    *tagged_grants(
        "ec2: RunInstances", TEMPLATE, EC2 + "subnet/*", EC2 + "security-group/*", phases=CHANGE
    ),
    *cluster_grants(
        "ec2: RunInstances", EC2 + "security-group/*", phases=CHANGE, conditions=(OF_CLUSTER,)
    ),
    *cluster_grants(
        "ec2: RunInstances",
        "arn:{partition}:ec2:{region}::image/*",
        phases=CHANGE,
        conditions=(equals("ec2:Owner", "amazon"),),
    ),
)
