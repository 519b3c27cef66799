"""Permissions to attach the VPC to an external transit gateway, whose owner must agree."""

from clickhouse_byoc.permissions.aws.conditions import CREATED_WITH_TAG, IN_REGION
from clickhouse_byoc.permissions.aws.operator.network import (
    EC2,
    SUBNET,
    VPC,
    WHY_ALL,
    modify_grants,
)
from clickhouse_byoc.permissions.aws.operator.roles import service_linked_role
from clickhouse_byoc.permissions.aws.rows import Feature, Grant, grants
from clickhouse_byoc.permissions.phases import SET_UP, SET_UP_AND_TAKE_DOWN, Phase

ATTACHMENT = f"{EC2}transit-gateway-attachment/*"
GATEWAY = "arn:{partition}:ec2:{region}:*:transit-gateway/*"
"""Matches any account, because the gateway has its owner's tags. Only a shared transit gateway can
be attached to."""
INVITATION = "arn:{partition}:ram:{region}:*:resource-share-invitation/*"
SHARE = "arn:{partition}:ram:{region}:*:resource-share/*"


def hub_grants(
    actions: str, *resources: str, phases: frozenset[Phase] = SET_UP, reason: str = ""
) -> tuple[Grant, ...]:
    return tuple(
        grants(
            actions,
            *resources,
            component="network",
            conditions=(IN_REGION,),
            feature=Feature.HUB,
            phases=phases,
            reason=reason,
        )
    )


HUB = (
    *grants(
        "ec2: CreateTransitGatewayVpcAttachment",
        ATTACHMENT,
        component="network",
        conditions=(CREATED_WITH_TAG,),
        feature=Feature.HUB,
        phases=SET_UP,
    ),
    *hub_grants("ec2: CreateTransitGatewayVpcAttachment", GATEWAY),
    *modify_grants("ec2: CreateTransitGatewayVpcAttachment", VPC, SUBNET, feature=Feature.HUB),
    *modify_grants(
        "ec2: ModifyTransitGatewayVpcAttachment", ATTACHMENT, SUBNET, feature=Feature.HUB
    ),
    *modify_grants(
        "ec2: DeleteTransitGatewayVpcAttachment",
        ATTACHMENT,
        phases=SET_UP_AND_TAKE_DOWN,
        feature=Feature.HUB,
    ),
    *hub_grants(
        "ec2: DescribeTransitGatewayVpcAttachments DescribeTransitGateways"
        " GetTransitGatewayRouteTableAssociations GetTransitGatewayRouteTablePropagations",
        "*",
        phases=SET_UP_AND_TAKE_DOWN,
        reason=WHY_ALL,
    ),
    *hub_grants("ec2: DescribeTags", "*", reason=WHY_ALL),
    *service_linked_role("transitgateway.amazonaws.com", feature=Feature.HUB),
    *hub_grants("ram: AcceptResourceShareInvitation", INVITATION),
    *hub_grants("ram: DisassociateResourceShare", SHARE, phases=SET_UP_AND_TAKE_DOWN),
    *hub_grants(
        "ram: GetResourceShareInvitations GetResourceShares ListResources",
        "*",
        phases=SET_UP_AND_TAKE_DOWN,
        reason="RAM calls that list shares do not support resources.",
    ),
)
