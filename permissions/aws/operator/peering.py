"""Permissions to request VPC peerings. The operator cannot accept them in any account."""

from clickhouse_byoc.permissions.aws.conditions import CREATED_WITH_TAG, IN_REGION
from clickhouse_byoc.permissions.aws.operator.network import EC2, VPC, WHY_ALL, modify_grants
from clickhouse_byoc.permissions.aws.rows import Feature, grants
from clickhouse_byoc.permissions.phases import SET_UP, SET_UP_AND_TAKE_DOWN

CONNECTION = f"{EC2}vpc-peering-connection/*"

PEERING = (
    *grants(
        "ec2: CreateVpcPeeringConnection",
        CONNECTION,
        component="network",
        conditions=(CREATED_WITH_TAG,),
        feature=Feature.PEERING,
        phases=SET_UP,
    ),
    *grants(
        "ec2: DescribeVpcPeeringConnections",
        "*",
        component="network",
        conditions=(IN_REGION,),
        feature=Feature.PEERING,
        phases=SET_UP_AND_TAKE_DOWN,
        reason=WHY_ALL,
    ),
    *modify_grants("ec2: CreateVpcPeeringConnection", VPC, feature=Feature.PEERING),
    *modify_grants("ec2: ModifyVpcPeeringConnectionOptions", CONNECTION, feature=Feature.PEERING),
    *modify_grants(
        "ec2: DeleteVpcPeeringConnection",
        CONNECTION,
        phases=SET_UP_AND_TAKE_DOWN,
        feature=Feature.PEERING,
    ),
)
