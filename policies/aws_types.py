"""Names of the AWS resource types that several rules check."""

from clickhouse_byoc.components.aws import inventory

BUCKET = inventory.BUCKET.type
CLUSTER = inventory.CLUSTER.type
ENDPOINT_SERVICE = inventory.ENDPOINT_SERVICE.type
FLOW_LOG = inventory.FLOW_LOG.type
IAM_POLICY = inventory.POLICY.type
KMS_KEY = inventory.KEY.type
LAUNCH_TEMPLATE = inventory.LAUNCH_TEMPLATE.type
LOAD_BALANCER = inventory.LOAD_BALANCER.type
LOG_GROUP = inventory.LOG_GROUP.type
NODE_GROUP = inventory.NODE_GROUP.type
ROLE = inventory.ROLE.type
SECURITY_GROUP = inventory.SECURITY_GROUP.type
SUBNET = inventory.SUBNET.type
VPC = inventory.VPC.type
VPC_ENDPOINT = inventory.VPC_ENDPOINT.type

ADDON = "aws:eks/addon:Addon"
BUCKET_ENCRYPTION = (
    "aws:s3/bucketServerSideEncryptionConfiguration:BucketServerSideEncryptionConfiguration"
)
BUCKET_LIFECYCLE = "aws:s3/bucketLifecycleConfiguration:BucketLifecycleConfiguration"
BUCKET_V2 = "aws:s3/bucketV2:BucketV2"
DATABASE = "aws:rds/instance:Instance"
INGRESS_RULE = "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule"
ROLE_POLICY = "aws:iam/rolePolicy:RolePolicy"
ROUTE = "aws:ec2/route:Route"
