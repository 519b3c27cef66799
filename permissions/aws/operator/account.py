"""Permissions to read the account's identity, quotas and simulated permissions."""

from clickhouse_byoc.permissions.aws.conditions import IN_REGION
from clickhouse_byoc.permissions.aws.rows import Grant, grants
from clickhouse_byoc.permissions.phases import CHANGE, SET_UP


def preflight_grants(actions: str, reason: str) -> tuple[Grant, ...]:
    return tuple(
        grants(
            actions,
            "*",
            component="account",
            conditions=(IN_REGION,),
            phases=SET_UP,
            reason=reason,
        )
    )


PREFLIGHT = (
    *preflight_grants(
        "servicequotas: GetServiceQuota GetAWSDefaultServiceQuota",
        "Quotas are identified by service and code; the default values have no ARN.",
    ),
    *preflight_grants(
        "ec2: DescribeAvailabilityZones DescribeInstanceTypeOfferings DescribeDhcpOptions"
        " DescribeInstances DescribeVolumes",
        "Describe calls of EC2 do not support resources.",
    ),
    *preflight_grants(
        "eks: ListClusters DescribeClusterVersions DescribeAddonVersions",
        "These calls are about the region and do not support resources.",
    ),
    *preflight_grants(
        "elasticloadbalancing: DescribeLoadBalancers",
        "Describe calls of Elastic Load Balancing do not support resources.",
    ),
    *grants(
        "iam: SimulatePrincipalPolicy",
        "arn:{partition}:iam::{account}:role/{access_role}*",
        component="account",
        phases=CHANGE,
    ),
)
"""What `byoc preflight` reads with the role for provisioning."""

ACCOUNT = (
    *grants(
        "sts: GetCallerIdentity",
        "*",
        component="account",
        reason="This call does not support resources and cannot be denied.",
    ),
    *PREFLIGHT,
)
