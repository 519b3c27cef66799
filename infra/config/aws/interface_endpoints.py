"""AWS services with a private address inside the VPC, and what needs them."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from enum import StrEnum
from typing import TYPE_CHECKING

from clickhouse_byoc.infra.config.node_autoscaler import NodeAutoscaler
from clickhouse_byoc.infra.config.section import Finding

if TYPE_CHECKING:
    from clickhouse_byoc.infra.config.stack import AwsStackConfig


class InterfaceEndpoint(StrEnum):
    AUTOSCALING = "autoscaling"
    EC2 = "ec2"
    ECR_API = "ecr.api"
    ECR_DKR = "ecr.dkr"
    EKS = "eks"
    EKS_AUTH = "eks-auth"
    ELASTIC_LOAD_BALANCING = "elasticloadbalancing"
    KMS = "kms"
    LOGS = "logs"
    SQS = "sqs"
    STS = "sts"


def always(config: AwsStackConfig) -> bool:
    del config
    return True


def never(config: AwsStackConfig) -> bool:
    del config
    return False


@dataclass(frozen=True, kw_only=True)
class Row:
    service: InterfaceEndpoint
    serves: str
    needed: Callable[[AwsStackConfig], bool] = always
    """Whether a deployment without egress needs this endpoint to work."""


ENDPOINTS = (
    Row(
        service=InterfaceEndpoint.AUTOSCALING,
        serves="the autoscaler sizes node groups",
        needed=lambda config: config.cluster.autoscaling is not NodeAutoscaler.NONE,
    ),
    Row(service=InterfaceEndpoint.EC2, serves="nodes get volumes, and pods their addresses"),
    Row(service=InterfaceEndpoint.ECR_API, serves="nodes sign in to pull images"),
    Row(service=InterfaceEndpoint.ECR_DKR, serves="nodes pull images"),
    Row(service=InterfaceEndpoint.EKS, serves="nodes look up their cluster"),
    Row(service=InterfaceEndpoint.EKS_AUTH, serves="pods get their identities"),
    Row(
        service=InterfaceEndpoint.ELASTIC_LOAD_BALANCING,
        serves="a load balancer controller registers its targets",
    ),
    Row(
        service=InterfaceEndpoint.KMS,
        serves="servers decrypt their data keys",
        needed=lambda config: config.encryption.tde,
    ),
    Row(service=InterfaceEndpoint.LOGS, serves="own pods ship logs", needed=never),
    Row(
        service=InterfaceEndpoint.SQS,
        serves="the state exporter sends state",
        needed=lambda config: config.monitoring.state_queue_url is not None,
    ),
    Row(service=InterfaceEndpoint.STS, serves="pods assume roles"),
)


def required_endpoints(config: AwsStackConfig) -> tuple[InterfaceEndpoint, ...]:
    return tuple(row.service for row in ENDPOINTS if row.needed(config))


def check_interface_endpoints(config: AwsStackConfig) -> Iterator[Finding]:
    endpoints = config.network.interface_endpoints
    for index, endpoint in enumerate(endpoints):
        if endpoint in endpoints[:index]:
            path = ("network", "interfaceEndpoints", index)
            yield Finding(path, "is listed twice", "List each service once")
