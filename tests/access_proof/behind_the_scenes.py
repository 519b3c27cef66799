"""Rights that no recorded call shows, each with who asks for it and where AWS says so."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum


class Asker(StrEnum):
    AWS = "AWS, behind another call"
    PROVIDER = "the official provider, reading back what it made"
    OPERATION = "an operation that the recorded life does not hold"
    TOOL = "a tool of the operator"


@dataclass(frozen=True, kw_only=True)
class Unseen:
    action: str
    asker: Asker
    why: str
    resource: str = ""
    """Part of the row's resource; any where it is empty."""


def by(asker: Asker, why: str, actions: str, resource: str = "") -> tuple[Unseen, ...]:
    service, _, names = actions.partition(":")
    return tuple(
        Unseen(action=f"{service}:{name}", asker=asker, why=why, resource=resource)
        for name in names.split()
    )


UNSEEN: tuple[Unseen, ...] = (
    *by(Asker.PROVIDER, "The call itself cannot be denied; simulators want to see it granted.",
        "sts: GetCallerIdentity"),
    *by(Asker.TOOL, "The preflight compares quotas before anything is made.",
        "servicequotas: GetServiceQuota GetAWSDefaultServiceQuota"),
    *by(Asker.TOOL, "The preflight counts what the account has against its quotas.",
        "ec2: DescribeInstances DescribeVolumes"),
    *by(Asker.TOOL, "The preflight counts what the account has against its quotas.",
        "eks: ListClusters"),
    *by(Asker.TOOL, "The preflight looks zones, instance types and a VPC's name servers up.",
        "ec2: DescribeAvailabilityZones DescribeInstanceTypeOfferings DescribeDhcpOptions"),
    *by(Asker.TOOL, "The preflight asks which versions AWS supports today.",
        "eks: DescribeClusterVersions DescribeAddonVersions"),
    *by(Asker.TOOL, "The preflight asks IAM what the role may do.", "iam: SimulatePrincipalPolicy"),
    *by(Asker.TOOL, "After an engine was killed, `byoc` looks for the key that it was making.",
        "kms: ListKeys"),
    *by(Asker.TOOL, "After an engine was killed, `byoc` looks for the association that it was"
        " making.",
        "eks: ListPodIdentityAssociations"),
    *by(Asker.PROVIDER, "Where GuardDuty watches the account, it deletes with a VPC what GuardDuty"
        " put there.",
        "ec2: DeleteVpcEndpoints", "vpc-endpoint/"),
    *by(Asker.PROVIDER, "Where GuardDuty watches the account, it deletes with a VPC what GuardDuty"
        " put there.",
        "ec2: DeleteSecurityGroup", "security-group/"),
    *by(Asker.OPERATION, "A new VPC's default group admits itself on AWS, and is closed.",
        "ec2: RevokeSecurityGroupIngress", "security-group/"),
    *by(Asker.OPERATION, "A subnet's or endpoint's setting changed by a later release.",
        "ec2: ModifySubnetAttribute ModifyVpcEndpoint"),
    *by(Asker.OPERATION, "A zone is added, in which the hub gets an address as well.",
        "ec2: ModifyTransitGatewayVpcAttachment"),
    *by(Asker.OPERATION, "Where the cluster made the load balancer, each run looks for it by its"
        " tags.",
        "elasticloadbalancing: DescribeLoadBalancers DescribeTags DescribeLoadBalancerAttributes"),
    *by(Asker.OPERATION, "A log group is given another key.", "logs: AssociateKmsKey"),
    *by(Asker.OPERATION, "A service account is given another role.",
        "eks: UpdatePodIdentityAssociation"),
    *by(Asker.AWS, "EKS tries whether the caller may start a node group's launch template.",
        "ec2: RunInstances"),
)  # fmt: skip
