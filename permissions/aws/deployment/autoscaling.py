"""Permissions of the cluster autoscaler, limited to the auto scaling groups of this cluster's
nodes.

EKS node groups use launch templates with a list of instance types, so it needs neither launch
configurations nor attribute-based instance selection. It finds the groups by their tags.
"""

from clickhouse_byoc.permissions.aws.conditions import IN_REGION, equals
from clickhouse_byoc.permissions.aws.rows import grants

CLUSTER_AUTOSCALER = (
    *grants(
        "autoscaling: DescribeAutoScalingGroups DescribeScalingActivities",
        "*",
        component="cluster-autoscaler",
        conditions=(IN_REGION,),
        reason="Describe calls of Auto Scaling do not support resources.",
    ),
    *grants(
        "ec2: DescribeInstanceTypes DescribeLaunchTemplateVersions",
        "*",
        component="cluster-autoscaler",
        conditions=(IN_REGION,),
        reason="Describe calls of EC2 do not support resources.",
    ),
    *grants(
        "eks: DescribeNodegroup",
        "arn:{partition}:eks:{region}:{account}:nodegroup/{cluster}/*/*",
        component="cluster-autoscaler",
    ),
    *grants(
        "autoscaling: SetDesiredCapacity TerminateInstanceInAutoScalingGroup",
        "arn:{partition}:autoscaling:{region}:{account}:autoScalingGroup:*:autoScalingGroupName/*",
        component="cluster-autoscaler",
        conditions=(equals("aws:ResourceTag/k8s.io/cluster-autoscaler/{cluster}", "owned"),),
    ),
)
