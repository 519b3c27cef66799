"""Permissions for the VPC. New resources must have our tag, and only resources with the tag can
be changed."""

from clickhouse_byoc.permissions.aws.conditions import (
    CARRIES_TAG,
    CREATED_WITH_TAG,
    IN_REGION,
    KEEPS_TAG,
    OF_GUARD_DUTY,
    WITHOUT_TAG,
    equals,
)
from clickhouse_byoc.permissions.aws.rows import Feature, Grant, grants
from clickhouse_byoc.permissions.phases import (
    OPERATE,
    SET_UP,
    SET_UP_AND_TAKE_DOWN,
    TAKE_DOWN,
    Phase,
)

EC2 = "arn:{partition}:ec2:{region}:{account}:"
VPC, SUBNET, INTERNET_GATEWAY, NAT_GATEWAY, ADDRESS, ROUTE_TABLE, ENDPOINT, GROUP, FLOW_LOG = (
    f"{EC2}{kind}/*"
    for kind in (
        "vpc",
        "subnet",
        "internet-gateway",
        "natgateway",
        "elastic-ip",
        "route-table",
        "vpc-endpoint",
        "security-group",
        "vpc-flow-log",
    )
)
GROUP_RULE = f"{EC2}security-group-rule/*"

CREATE_ACTIONS = (
    "CreateVpc",
    "CreateSubnet",
    "CreateInternetGateway",
    "AllocateAddress",
    "CreateNatGateway",
    "CreateRouteTable",
    "CreateVpcEndpoint",
    "CreateSecurityGroup",
    "CreateFlowLogs",
    "CreateLaunchTemplate",
    "RunInstances",
    "AuthorizeSecurityGroupIngress",
    "CreateVpcPeeringConnection",
    "CreateTransitGatewayVpcAttachment",
    "CreateVpcEndpointServiceConfiguration",
)


def create_grants(
    actions: str, *made: str, feature: Feature = Feature.NETWORK_WRITE
) -> tuple[Grant, ...]:
    """Creation, for which AWS also checks permissions on every existing resource in the request."""
    return tuple(
        grants(
            actions,
            *made,
            component="network",
            conditions=(CREATED_WITH_TAG,),
            feature=feature,
            phases=SET_UP,
        )
    )


def modify_grants(
    actions: str,
    *touched: str,
    phases: frozenset[Phase] = SET_UP,
    feature: Feature = Feature.NETWORK_WRITE,
) -> tuple[Grant, ...]:
    return tuple(
        grants(
            actions,
            *touched,
            component="network",
            conditions=(CARRIES_TAG,),
            feature=feature,
            phases=phases,
        )
    )


WHY_ALL = "Describe calls of EC2 do not support resources."

READ = (
    *grants(
        "ec2: DescribeSubnets DescribeSecurityGroups DescribeVpcs",
        "*",
        component="network",
        conditions=(IN_REGION,),
        reason=WHY_ALL,
    ),
    *grants(
        "ec2: DescribeVpcAttribute DescribeInternetGateways DescribeAddresses"
        " DescribeAddressesAttribute DescribeNatGateways"
        " DescribeRouteTables DescribeSecurityGroupRules DescribeNetworkAcls DescribeVpcEndpoints"
        " DescribePrefixLists DescribeManagedPrefixLists GetManagedPrefixListEntries"
        " DescribeFlowLogs DescribeNetworkInterfaces",
        "*",
        component="network",
        conditions=(IN_REGION,),
        phases=SET_UP_AND_TAKE_DOWN,
        reason=WHY_ALL,
    ),
)

PRIVATE_NAMES = grants(
    "route53: AssociateVPCWithHostedZone",
    "arn:{partition}:route53:::hostedzone/*",
    component="network",
    feature=Feature.NETWORK_WRITE,
    phases=SET_UP,
)
"""Interface endpoints need this, because their private DNS zone belongs to AWS."""

# A VPC's default security group cannot be tagged on creation. Removing rules from it opens nothing.
CLOSING = grants(
    "ec2: RevokeSecurityGroupIngress RevokeSecurityGroupEgress",
    GROUP,
    component="network",
    conditions=(WITHOUT_TAG, IN_REGION),
    feature=Feature.NETWORK_WRITE,
    phases=SET_UP,
)

NETWORK = (
    *READ,
    *PRIVATE_NAMES,
    *CLOSING,
    *create_grants("ec2: CreateVpc", VPC),
    *create_grants("ec2: CreateSubnet", SUBNET),
    *create_grants("ec2: CreateInternetGateway", INTERNET_GATEWAY),
    *create_grants("ec2: AllocateAddress", ADDRESS),
    *create_grants("ec2: CreateNatGateway", NAT_GATEWAY),
    *create_grants("ec2: CreateRouteTable", ROUTE_TABLE),
    *create_grants("ec2: CreateVpcEndpoint", ENDPOINT),
    # The API server has its own security group, also in a customer's VPC.
    *create_grants("ec2: CreateSecurityGroup", GROUP, feature=Feature.CORE),
    *modify_grants("ec2: CreateSecurityGroup", VPC, feature=Feature.CORE),
    *modify_grants(
        "ec2: DeleteSecurityGroup", GROUP, phases=SET_UP_AND_TAKE_DOWN, feature=Feature.CORE
    ),
    *create_grants("ec2: CreateFlowLogs", FLOW_LOG),
    *modify_grants("ec2: CreateSubnet CreateRouteTable CreateVpcEndpoint", VPC),
    *modify_grants("ec2: CreateFlowLogs ModifyVpcAttribute", VPC),
    *modify_grants("ec2: CreateNatGateway", SUBNET, ADDRESS),
    *modify_grants("ec2: CreateVpcEndpoint", SUBNET, ROUTE_TABLE, GROUP),
    *modify_grants("ec2: AttachInternetGateway", INTERNET_GATEWAY, VPC),
    *modify_grants("ec2: ModifySubnetAttribute", SUBNET, phases=SET_UP),
    *modify_grants("ec2: AssociateRouteTable ReplaceRouteTableAssociation", SUBNET, ROUTE_TABLE),
    *modify_grants("ec2: CreateRoute ReplaceRoute", ROUTE_TABLE, phases=SET_UP),
    *modify_grants("ec2: ModifyVpcEndpoint", ENDPOINT, ROUTE_TABLE, SUBNET, GROUP, phases=SET_UP),
    *modify_grants("ec2: DeleteVpc", VPC, phases=TAKE_DOWN),
    # Changing the egress option deletes the resources of the previous one.
    *modify_grants(
        "ec2: DetachInternetGateway", INTERNET_GATEWAY, VPC, phases=SET_UP_AND_TAKE_DOWN
    ),
    *modify_grants("ec2: DeleteInternetGateway", INTERNET_GATEWAY, phases=SET_UP_AND_TAKE_DOWN),
    *modify_grants("ec2: DeleteNatGateway", NAT_GATEWAY, phases=SET_UP_AND_TAKE_DOWN),
    *modify_grants("ec2: ReleaseAddress DisassociateAddress", ADDRESS, phases=SET_UP_AND_TAKE_DOWN),
    *grants(  # network interfaces of NAT gateways have no tag, so the address is checked
        "ec2: DisassociateAddress",
        f"{EC2}network-interface/*",
        component="network",
        conditions=(IN_REGION,),
        feature=Feature.NETWORK_WRITE,
        phases=SET_UP_AND_TAKE_DOWN,
    ),
    *modify_grants("ec2: DeleteSubnet", SUBNET, phases=SET_UP_AND_TAKE_DOWN),
    *modify_grants("ec2: DisassociateRouteTable", SUBNET, ROUTE_TABLE, phases=SET_UP_AND_TAKE_DOWN),
    *modify_grants("ec2: DeleteRouteTable DeleteRoute", ROUTE_TABLE, phases=SET_UP_AND_TAKE_DOWN),
    *modify_grants("ec2: DeleteVpcEndpoints", ENDPOINT, phases=SET_UP_AND_TAKE_DOWN),
    *modify_grants("ec2: DeleteFlowLogs", FLOW_LOG, phases=SET_UP_AND_TAKE_DOWN),
    # GuardDuty creates an endpoint and a security group in every VPC, which block the deletion of
    # the VPC.
    *grants(
        "ec2: DeleteVpcEndpoints",
        ENDPOINT,
        component="network",
        conditions=(OF_GUARD_DUTY,),
        feature=Feature.NETWORK_WRITE,
        phases=TAKE_DOWN,
    ),
    *grants(
        "ec2: DeleteSecurityGroup",
        GROUP,
        component="network",
        conditions=(OF_GUARD_DUTY,),
        feature=Feature.NETWORK_WRITE,
        phases=TAKE_DOWN,
    ),
    *modify_grants("ec2: AuthorizeSecurityGroupIngress", GROUP, feature=Feature.CORE),
    *modify_grants(
        "ec2: RevokeSecurityGroupIngress RevokeSecurityGroupEgress",
        GROUP,
        phases=SET_UP_AND_TAKE_DOWN,
        feature=Feature.CORE,
    ),
    *grants(
        "ec2: AuthorizeSecurityGroupIngress",
        GROUP_RULE,
        component="network",
        conditions=(CREATED_WITH_TAG,),
        phases=SET_UP,
    ),
    *grants(
        "ec2: CreateTags",
        f"{EC2}*/*",
        component="network",
        conditions=(CREATED_WITH_TAG, equals("ec2:CreateAction", *CREATE_ACTIONS)),
        phases=SET_UP,
    ),
    *grants(
        "ec2: CreateTags",
        f"{EC2}launch-template/*",
        component="network",
        conditions=(CREATED_WITH_TAG, equals("ec2:CreateAction", "CreateLaunchTemplate")),
        phases=OPERATE,
    ),
    *grants(
        "ec2: CreateTags",
        f"{EC2}instance/*",
        f"{EC2}volume/*",
        f"{EC2}network-interface/*",
        component="network",
        conditions=(CREATED_WITH_TAG, equals("ec2:CreateAction", "RunInstances")),
        phases=OPERATE,
    ),
    *grants(
        "ec2: CreateTags DeleteTags",
        f"{EC2}*/*",
        component="network",
        conditions=(CARRIES_TAG, KEEPS_TAG),
        phases=SET_UP,
    ),
)
