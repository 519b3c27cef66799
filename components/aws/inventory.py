"""All AWS resource types of a deployment: names, how to recognize the owner, and how AWS lists
them. Plain data for any code that depends on the resource type."""

from dataclasses import dataclass, replace
from enum import StrEnum


class Mark(StrEnum):
    """How to recognize the owner of a resource."""

    TAGS = "tags"
    """Only the deployment's tag identifies the owner."""
    TAGS_LATER = "tags later"
    """The tag is set in a second call; until then only the name identifies the owner."""
    HOLDER = "holder"
    """It has no tags, and belongs to a resource that the state records as ours."""
    SETTING = "setting"
    """It is a setting of an existing resource; setting it again changes nothing."""


@dataclass(frozen=True, kw_only=True)
class Listing:
    """The boto3 call that lists all resources of a type."""

    service: str
    operation: str
    key: str
    """Field of the response that has the list."""
    id: str
    """Field that identifies an item."""

    @property
    def right(self) -> str:
        """The IAM action that the call needs."""
        if self.operation in RIGHTS:
            return RIGHTS[self.operation]
        name = "".join(part.capitalize() for part in self.operation.split("_"))
        return f"{PREFIXES.get(self.service, self.service)}:{name}"


RIGHTS = {"list_buckets": "s3:ListAllMyBuckets"}
PREFIXES = {"elb": "elasticloadbalancing", "elbv2": "elasticloadbalancing"}
"""IAM actions whose names differ from the boto3 call."""


@dataclass(frozen=True, kw_only=True)
class ResourceType:
    type: str
    """Pulumi resource type."""
    mark: Mark = Mark.TAGS
    listing: Listing | None = None
    """The value is None if the resource is only read by name or through its parent."""

    @property
    def listed(self) -> Listing:
        assert self.listing is not None, self.type
        return self.listing


def listed_type(type_: str, service: str, operation: str, key: str, id_: str) -> ResourceType:
    listing = Listing(service=service, operation=operation, key=key, id=id_)
    return ResourceType(type=f"aws:{type_}", listing=listing)


ADDRESS = listed_type("ec2/eip:Eip", "ec2", "describe_addresses", "Addresses", "AllocationId")
FLOW_LOG = listed_type("ec2/flowLog:FlowLog", "ec2", "describe_flow_logs", "FlowLogs", "FlowLogId")
INTERNET_GATEWAY = listed_type(
    "ec2/internetGateway:InternetGateway",
    "ec2",
    "describe_internet_gateways",
    "InternetGateways",
    "InternetGatewayId",
)
LAUNCH_TEMPLATE = listed_type(
    "ec2/launchTemplate:LaunchTemplate",
    "ec2",
    "describe_launch_templates",
    "LaunchTemplates",
    "LaunchTemplateId",
)
NAT_GATEWAY = listed_type(
    "ec2/natGateway:NatGateway", "ec2", "describe_nat_gateways", "NatGateways", "NatGatewayId"
)
ROUTE_TABLE = listed_type(
    "ec2/routeTable:RouteTable", "ec2", "describe_route_tables", "RouteTables", "RouteTableId"
)
SECURITY_GROUP = listed_type(
    "ec2/securityGroup:SecurityGroup",
    "ec2",
    "describe_security_groups",
    "SecurityGroups",
    "GroupId",
)
SUBNET = listed_type("ec2/subnet:Subnet", "ec2", "describe_subnets", "Subnets", "SubnetId")
VPC = listed_type("ec2/vpc:Vpc", "ec2", "describe_vpcs", "Vpcs", "VpcId")
VPC_ENDPOINT = listed_type(
    "ec2/vpcEndpoint:VpcEndpoint",
    "ec2",
    "describe_vpc_endpoints",
    "VpcEndpoints",
    "VpcEndpointId",
)
ENDPOINT_SERVICE = listed_type(
    "ec2/vpcEndpointService:VpcEndpointService",
    "ec2",
    "describe_vpc_endpoint_service_configurations",
    "ServiceConfigurations",
    "ServiceId",
)
VPC_PEERING = listed_type(
    "ec2/vpcPeeringConnection:VpcPeeringConnection",
    "ec2",
    "describe_vpc_peering_connections",
    "VpcPeeringConnections",
    "VpcPeeringConnectionId",
)
TRANSIT_ATTACHMENT = listed_type(
    "ec2transitgateway/vpcAttachment:VpcAttachment",
    "ec2",
    "describe_transit_gateway_vpc_attachments",
    "TransitGatewayVpcAttachments",
    "TransitGatewayAttachmentId",
)
LOG_GROUP = listed_type(
    "cloudwatch/logGroup:LogGroup", "logs", "describe_log_groups", "logGroups", "logGroupName"
)
INSTANCE_PROFILE = listed_type(
    "iam/instanceProfile:InstanceProfile",
    "iam",
    "list_instance_profiles",
    "InstanceProfiles",
    "InstanceProfileName",
)
POLICY = listed_type("iam/policy:Policy", "iam", "list_policies", "Policies", "Arn")
ROLE = listed_type("iam/role:Role", "iam", "list_roles", "Roles", "RoleName")
KEY = listed_type("kms/key:Key", "kms", "list_keys", "Keys", "KeyId")
KEY_ALIAS = replace(
    listed_type("kms/alias:Alias", "kms", "list_aliases", "Aliases", "AliasName"), mark=Mark.HOLDER
)
BUCKET = replace(
    listed_type("s3/bucket:Bucket", "s3", "list_buckets", "Buckets", "Name"), mark=Mark.TAGS_LATER
)
CLUSTER = ResourceType(type="aws:eks/cluster:Cluster")
NODE_GROUP = ResourceType(type="aws:eks/nodeGroup:NodeGroup")

# Created by the cluster, its controllers and drivers, so they are not in the Pulumi state.
INSTANCE = listed_type(
    "ec2/instance:Instance", "ec2", "describe_instances", "Reservations", "InstanceId"
)
NETWORK_INTERFACE = listed_type(
    "ec2/networkInterface:NetworkInterface",
    "ec2",
    "describe_network_interfaces",
    "NetworkInterfaces",
    "NetworkInterfaceId",
)
VOLUME = listed_type("ebs/volume:Volume", "ec2", "describe_volumes", "Volumes", "VolumeId")
SNAPSHOT = listed_type(
    "ebs/snapshot:Snapshot", "ec2", "describe_snapshots", "Snapshots", "SnapshotId"
)
SCALING_GROUP = listed_type(
    "autoscaling/group:Group",
    "autoscaling",
    "describe_auto_scaling_groups",
    "AutoScalingGroups",
    "AutoScalingGroupName",
)
LOAD_BALANCER = listed_type(
    "lb/loadBalancer:LoadBalancer",
    "elbv2",
    "describe_load_balancers",
    "LoadBalancers",
    "LoadBalancerArn",
)
CLASSIC_LOAD_BALANCER = listed_type(
    "elb/loadBalancer:LoadBalancer",
    "elb",
    "describe_load_balancers",
    "LoadBalancerDescriptions",
    "LoadBalancerName",
)
TARGET_GROUP = listed_type(
    "lb/targetGroup:TargetGroup",
    "elbv2",
    "describe_target_groups",
    "TargetGroups",
    "TargetGroupArn",
)
BY_THE_CLUSTER = (
    INSTANCE, NETWORK_INTERFACE, VOLUME, SNAPSHOT, SCALING_GROUP, LOAD_BALANCER,
    CLASSIC_LOAD_BALANCER, TARGET_GROUP,
)  # fmt: skip

TAGGED = (
    "eks/accessEntry:AccessEntry",
    "eks/addon:Addon",
    "eks/podIdentityAssociation:PodIdentityAssociation",
    "iam/openIdConnectProvider:OpenIdConnectProvider",
    "vpc/securityGroupEgressRule:SecurityGroupEgressRule",
    "vpc/securityGroupIngressRule:SecurityGroupIngressRule",
)
PARTS = (
    "ec2/route:Route",
    "ec2/routeTableAssociation:RouteTableAssociation",
    "ec2/vpcEndpointConnectionAccepter:VpcEndpointConnectionAccepter",
    "ram/resourceShareAccepter:ResourceShareAccepter",
)
SETTINGS = (
    "ec2/defaultSecurityGroup:DefaultSecurityGroup",
    "ec2/peeringConnectionOptions:PeeringConnectionOptions",
    "ec2/vpcPeeringConnectionAccepter:VpcPeeringConnectionAccepter",
    "ec2transitgateway/vpcAttachmentAccepter:VpcAttachmentAccepter",
    "eks/accessPolicyAssociation:AccessPolicyAssociation",
    "iam/rolePolicy:RolePolicy",
    "iam/rolePolicyAttachment:RolePolicyAttachment",
    "s3/bucketLifecycleConfiguration:BucketLifecycleConfiguration",
    "s3/bucketLogging:BucketLogging",
    "s3/bucketObjectLockConfiguration:BucketObjectLockConfiguration",
    "s3/bucketOwnershipControls:BucketOwnershipControls",
    "s3/bucketPolicy:BucketPolicy",
    "s3/bucketPublicAccessBlock:BucketPublicAccessBlock",
    "s3/bucketReplicationConfig:BucketReplicationConfig",
    "s3/bucketServerSideEncryptionConfiguration:BucketServerSideEncryptionConfiguration",
    "s3/bucketVersioning:BucketVersioning",
    "vpc/endpointServicePrivateDnsVerification:EndpointServicePrivateDnsVerification",
)
BY_THE_STACK = (
    ADDRESS, FLOW_LOG, INTERNET_GATEWAY, LAUNCH_TEMPLATE, NAT_GATEWAY, ROUTE_TABLE,
    SECURITY_GROUP, SUBNET, VPC, VPC_ENDPOINT, ENDPOINT_SERVICE, VPC_PEERING, TRANSIT_ATTACHMENT,
    LOG_GROUP, INSTANCE_PROFILE, POLICY, ROLE, KEY, KEY_ALIAS, BUCKET, CLUSTER, NODE_GROUP,
    *(ResourceType(type=f"aws:{name}") for name in TAGGED),
    *(ResourceType(type=f"aws:{name}", mark=Mark.HOLDER) for name in PARTS),
    *(ResourceType(type=f"aws:{name}", mark=Mark.SETTING) for name in SETTINGS),
)  # fmt: skip

INVENTORY = {each.type: each for each in (*BY_THE_STACK, *BY_THE_CLUSTER)}
