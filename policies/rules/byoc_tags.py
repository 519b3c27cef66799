"""Every resource of a deployment has the tag that the operator's permissions depend on."""

from clickhouse_byoc.components.aws import inventory
from clickhouse_byoc.policies.aws_types import (
    ADDON,
    BUCKET,
    BUCKET_V2,
    CLUSTER,
    ENDPOINT_SERVICE,
    FLOW_LOG,
    IAM_POLICY,
    INGRESS_RULE,
    KMS_KEY,
    LAUNCH_TEMPLATE,
    LOG_GROUP,
    NODE_GROUP,
    ROLE,
    SECURITY_GROUP,
    SUBNET,
    VPC,
    VPC_ENDPOINT,
)
from clickhouse_byoc.policies.tagging import tagged

RULES = (
    tagged("byoc-tag-bucket", "bucket", BUCKET, BUCKET_V2),
    tagged("byoc-tag-eks-access-entry", "EKS access entry", "aws:eks/accessEntry:AccessEntry"),
    tagged("byoc-tag-eks-addon", "EKS add-on", ADDON),
    tagged("byoc-tag-eks-cluster", "EKS cluster", CLUSTER),
    tagged("byoc-tag-eks-node-group", "EKS node group", NODE_GROUP),
    tagged(
        "byoc-tag-eks-pod-identity",
        "pod identity association",
        "aws:eks/podIdentityAssociation:PodIdentityAssociation",
    ),
    tagged("byoc-tag-elastic-ip", "elastic IP", inventory.ADDRESS.type),
    tagged("byoc-tag-flow-log", "flow log", FLOW_LOG),
    tagged("byoc-tag-iam-policy", "IAM policy", IAM_POLICY),
    tagged("byoc-tag-iam-role", "IAM role", ROLE),
    tagged("byoc-tag-instance-profile", "instance profile", inventory.INSTANCE_PROFILE.type),
    tagged("byoc-tag-internet-gateway", "internet gateway", inventory.INTERNET_GATEWAY.type),
    tagged("byoc-tag-kms-key", "KMS key", KMS_KEY),
    tagged("byoc-tag-launch-template", "launch template", LAUNCH_TEMPLATE),
    tagged("byoc-tag-log-group", "log group", LOG_GROUP),
    tagged("byoc-tag-nat-gateway", "NAT gateway", inventory.NAT_GATEWAY.type),
    tagged(
        "byoc-tag-oidc-provider",
        "OIDC provider",
        "aws:iam/openIdConnectProvider:OpenIdConnectProvider",
    ),
    tagged(
        "byoc-tag-peering",
        "VPC peering connection",
        inventory.VPC_PEERING.type,
    ),
    tagged("byoc-tag-route-table", "route table", inventory.ROUTE_TABLE.type),
    tagged("byoc-tag-security-group", "security group", SECURITY_GROUP),
    tagged(
        "byoc-tag-security-group-rule",
        "security group rule",
        INGRESS_RULE,
        "aws:vpc/securityGroupEgressRule:SecurityGroupEgressRule",
    ),
    tagged("byoc-tag-subnet", "subnet", SUBNET),
    tagged(
        "byoc-tag-transit-attachment",
        "transit gateway attachment",
        inventory.TRANSIT_ATTACHMENT.type,
    ),
    tagged("byoc-tag-volume", "volume", inventory.VOLUME.type),
    tagged("byoc-tag-vpc", "VPC", VPC),
    tagged("byoc-tag-vpc-endpoint", "VPC endpoint", VPC_ENDPOINT),
    tagged(
        "byoc-tag-vpc-endpoint-service",
        "VPC endpoint service",
        ENDPOINT_SERVICE,
    ),
)
