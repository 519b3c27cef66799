"""Makes the load balancers that EKS creates keep the connections of a stopping ingress pod.

EKS refuses a Service that asks for this, but leaves attributes as somebody else has set them.
"""

from collections.abc import Iterator
from typing import Any

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.ingress import PRIVATE_BALANCER, PUBLIC_BALANCER

DRAINING_S = 600
"""This is longer than a stopping ingress pod may take to finish its queries."""
DRAINING = {
    "deregistration_delay.timeout_seconds": str(DRAINING_S),
    # A stopping pod fails its health check, and by default its connections are then reset.
    "target_health_state.unhealthy.connection_termination.enabled": "false",
    "target_health_state.unhealthy.draining_interval_seconds": str(DRAINING_S),
}
NAME_PREFIX = "k8s-byocingr-ingressp-"
"""EKS names a target group after the first 8 letters of its Service's namespace and name."""
SERVICES = tuple(f"byoc-ingress/{name}" for name in (PUBLIC_BALANCER, PRIVATE_BALANCER))


def ensure_draining(client: Any, deployment: str) -> list[str]:
    """Returns the ARNs of the target groups that it changed."""
    from botocore.exceptions import BotoCoreError, ClientError

    attributes = [{"Key": key, "Value": value} for key, value in DRAINING.items()]
    try:
        groups = [arn for arn in find_groups(client, deployment) if not drains(client, arn)]
        for arn in groups:
            client.modify_target_group_attributes(TargetGroupArn=arn, Attributes=attributes)
    except (BotoCoreError, ClientError) as error:
        raise ClusterError(f"could not set the target groups of the ingress: {error}") from error
    return groups


def find_groups(client: Any, deployment: str) -> Iterator[str]:
    """Groups of the AWS Load Balancer Controller are skipped: they lack the tag of the Service."""
    for group in client.get_paginator("describe_target_groups").paginate().search("TargetGroups"):
        if group["TargetGroupName"].startswith(NAME_PREFIX):
            arn = group["TargetGroupArn"]
            tags = by_key(client.describe_tags(ResourceArns=[arn])["TagDescriptions"][0]["Tags"])
            is_ours = tags.get("clickhouse-byoc-deployment") == deployment
            if is_ours and tags.get("kubernetes.io/service-name") in SERVICES:
                yield arn


def drains(client: Any, arn: str) -> bool:
    attributes = client.describe_target_group_attributes(TargetGroupArn=arn)["Attributes"]
    return DRAINING.items() <= by_key(attributes).items()


def by_key(pairs: list[dict[str, str]]) -> dict[str, str]:
    return {each["Key"]: each.get("Value", "") for each in pairs}
