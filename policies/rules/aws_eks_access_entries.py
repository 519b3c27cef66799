"""EKS access entries alone control who can access a cluster."""

from clickhouse_byoc.policies.aws_types import CLUSTER
from clickhouse_byoc.policies.frameworks import LEAST_PRIVILEGE
from clickhouse_byoc.policies.rule import Rule, Severity
from clickhouse_byoc.policies.shapes import one_of

RULE = Rule(
    name="aws-eks-access-entries",
    severity=Severity.HIGH,
    summary="EKS access entries alone control who can access a cluster.",
    remedy='Set access_config={"authentication_mode": "API"}.',
    resource_types=(CLUSTER,),
    frameworks=(*LEAST_PRIVILEGE,),
    check=one_of(
        "accessConfig.authenticationMode",
        ("API",),
        (
            "Anyone who can edit the aws-auth ConfigMap can grant access: the authentication"
            " mode is {value}."
        ),
        default="CONFIG_MAP",
    ),
)
