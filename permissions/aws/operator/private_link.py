"""Permissions to offer the private load balancer to other VPCs. The cluster creates the load
balancer; the operator can only read it."""

from clickhouse_byoc.permissions.aws.conditions import CREATED_WITH_TAG, IN_REGION
from clickhouse_byoc.permissions.aws.operator.network import EC2, WHY_ALL, modify_grants
from clickhouse_byoc.permissions.aws.rows import Feature, Grant, grants
from clickhouse_byoc.permissions.phases import ALWAYS, SET_UP, SET_UP_AND_TAKE_DOWN, Phase

SERVICE = f"{EC2}vpc-endpoint-service/*"


def describe_grants(actions: str, phases: frozenset[Phase], reason: str) -> tuple[Grant, ...]:
    return tuple(
        grants(
            actions,
            "*",
            component="network",
            conditions=(IN_REGION,),
            feature=Feature.PRIVATE_LINK,
            phases=phases,
            reason=reason,
        )
    )


PRIVATE_LINK = (
    *grants(
        "ec2: CreateVpcEndpointServiceConfiguration",
        SERVICE,
        component="network",
        conditions=(CREATED_WITH_TAG,),
        feature=Feature.PRIVATE_LINK,
        phases=SET_UP,
    ),
    *modify_grants(
        "ec2: ModifyVpcEndpointServiceConfiguration ModifyVpcEndpointServicePermissions"
        " StartVpcEndpointServicePrivateDnsVerification AcceptVpcEndpointConnections",
        SERVICE,
        feature=Feature.PRIVATE_LINK,
    ),
    *modify_grants(
        "ec2: RejectVpcEndpointConnections DeleteVpcEndpointServiceConfigurations",
        SERVICE,
        phases=SET_UP_AND_TAKE_DOWN,
        feature=Feature.PRIVATE_LINK,
    ),
    *grants(
        "vpce: AllowMultiRegion",
        SERVICE,
        component="network",
        conditions=(IN_REGION,),
        feature=Feature.PRIVATE_LINK,
        phases=SET_UP,
    ),
    *describe_grants(
        "ec2: DescribeVpcEndpointServiceConfigurations DescribeVpcEndpointServicePermissions"
        " DescribeVpcEndpointConnections",
        SET_UP_AND_TAKE_DOWN,
        WHY_ALL,
    ),
    # Every run of the program looks it up, with any role.
    *describe_grants(
        "elasticloadbalancing: DescribeLoadBalancers DescribeTags DescribeLoadBalancerAttributes",
        ALWAYS,
        "Describe calls of Elastic Load Balancing do not support resources.",
    ),
)
