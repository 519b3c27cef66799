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
from clickhouse_byoc.policies.tagging import tag_rule

RULES = (
    tag_rule("byoc-tag-bucket", "bucket", BUCKET, BUCKET_V2),
    tag_rule("byoc-tag-eks-access-entry", "EKS access entry", "aws:eks/accessEntry:AccessEntry"),
    tag_rule("byoc-tag-eks-addon", "EKS add-on", ADDON),
    tag_rule("byoc-tag-eks-cluster", "EKS cluster", CLUSTER),
    tag_rule("byoc-tag-eks-node-group", "EKS node group", NODE_GROUP),
    tag_rule(
        "byoc-tag-eks-pod-identity",
        "pod identity association",
        "aws:eks/podIdentityAssociation:PodIdentityAssociation",
    ),
    tag_rule("byoc-tag-elastic-ip", "elastic IP", inventory.ADDRESS.type),
    tag_rule("byoc-tag-flow-log", "flow log", FLOW_LOG),
    tag_rule("byoc-tag-iam-policy", "IAM policy", IAM_POLICY),
    tag_rule("byoc-tag-iam-role", "IAM role", ROLE),
    tag_rule("byoc-tag-instance-profile", "instance profile", inventory.INSTANCE_PROFILE.type),
    tag_rule("byoc-tag-internet-gateway", "internet gateway", inventory.INTERNET_GATEWAY.type),
    tag_rule("byoc-tag-kms-key", "KMS key", KMS_KEY),
    tag_rule("byoc-tag-launch-template", "launch template", LAUNCH_TEMPLATE),
    tag_rule("byoc-tag-log-group", "log group", LOG_GROUP),
    tag_rule("byoc-tag-nat-gateway", "NAT gateway", inventory.NAT_GATEWAY.type),
    tag_rule(
        "byoc-tag-oidc-provider",
        "OIDC provider",
        "aws:iam/openIdConnectProvider:OpenIdConnectProvider",
    ),
    tag_rule(
        "byoc-tag-peering",
        "VPC peering connection",
        inventory.VPC_PEERING.type,
    ),
    tag_rule("byoc-tag-route-table", "route table", inventory.ROUTE_TABLE.type),
    tag_rule("byoc-tag-security-group", "security group", SECURITY_GROUP),
    tag_rule(
        "byoc-tag-security-group-rule",
        "security group rule",
        INGRESS_RULE,
        "aws:vpc/securityGroupEgressRule:SecurityGroupEgressRule",
    ),
    tag_rule("byoc-tag-subnet", "subnet", SUBNET),
    tag_rule(
        "byoc-tag-transit-attachment",
        "transit gateway attachment",
        inventory.TRANSIT_ATTACHMENT.type,
    ),
    tag_rule("byoc-tag-volume", "volume", inventory.VOLUME.type),
    tag_rule("byoc-tag-vpc", "VPC", VPC),
    tag_rule("byoc-tag-vpc-endpoint", "VPC endpoint", VPC_ENDPOINT),
    tag_rule(
        "byoc-tag-vpc-endpoint-service",
        "VPC endpoint service",
        ENDPOINT_SERVICE,
    ),
)
