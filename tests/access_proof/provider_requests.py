"""What the official provider asks for, by resource type and kind of change, as requests about what
the proof's deployment has."""

from __future__ import annotations

import functools
import json
from collections.abc import Iterator, Mapping
from enum import StrEnum
from pathlib import Path
from typing import Any

from clickhouse_byoc.local.aws.iam.authorization import Action, action
from clickhouse_byoc.local.aws.iam.calls.s3 import BUCKET_ACTIONS
from clickhouse_byoc.local.aws.iam.calls.table import without_unsupported_keys
from clickhouse_byoc.local.aws.iam.evaluation import Ask
from clickhouse_byoc.permissions.aws.deployment.managed_policies import CNI
from clickhouse_byoc.permissions.aws.operator.cluster import ADMIN_POLICY
from clickhouse_byoc.permissions.names import BucketPurpose
from clickhouse_byoc.permissions.phases import Phase
from tests.access_proof.scenario import NEIGHBOUR, SCOPE
from tests.access_proof.trace import Recorded

CALLS = Path(__file__).with_name("provider_calls.json")
TAG = "clickhouse-byoc"


class Change(StrEnum):
    CREATE = "create"
    READ = "read"
    UPDATE = "update"
    DELETE = "delete"


READ_IN_SOURCE = {
    # In the provider's folder internal/service: ec2/vpc_route_table_association.go, iam/role.go,
    # kms/key.go.
    ("aws:ec2/routeTableAssociation:RouteTableAssociation", Change.UPDATE):
        "ec2:ReplaceRouteTableAssociation",
    ("aws:iam/role:Role", Change.UPDATE): "iam:UpdateAssumeRolePolicy iam:UpdateRoleDescription",
    ("aws:kms/key:Key", Change.UPDATE): "kms:PutKeyPolicy",
}  # fmt: skip
"""Calls that the recorded changes did not need."""

OF_OTHERS = {
    ("aws:ec2/defaultSecurityGroup:DefaultSecurityGroup", "ec2:CreateTags"),
    ("aws:ec2transitgateway/vpcAttachment:VpcAttachment",
     "ec2:EnableTransitGatewayRouteTablePropagation"),
}  # fmt: skip
"""Recorded calls that a deployment under the operator's roles does not make: it gives the default
group no tags, and on AWS a transit gateway propagates routes by itself."""

DAILY = {
    "aws:ec2/launchTemplate:LaunchTemplate",
    "aws:eks/accessEntry:AccessEntry",
    "aws:eks/accessPolicyAssociation:AccessPolicyAssociation",
    "aws:eks/addon:Addon",
    "aws:eks/nodeGroup:NodeGroup",
    "aws:eks/podIdentityAssociation:PodIdentityAssociation",
}
"""What the role that operates makes, changes and removes as well."""
LASTING = {
    "aws:ec2/defaultSecurityGroup:DefaultSecurityGroup",
    "aws:ec2/vpc:Vpc",
    "aws:eks/cluster:Cluster",
    "aws:kms/alias:Alias",
    "aws:kms/key:Key",
    "aws:s3/bucket:Bucket",
    "aws:s3/bucketPolicy:BucketPolicy",
}
"""What the role that provisions makes and does not remove: a bucket holds data, and a key opens it.
Both go with the deployment alone."""
TAGS = {"ec2:CreateTags", "ec2:DeleteTags"}
"""On a standing launch template they change with those of the network, not in daily work."""

ABOUT = {
    "aws:cloudwatch/logGroup:LogGroup": "log-group",
    "aws:ec2/defaultSecurityGroup:DefaultSecurityGroup": "security-group",
    "aws:ec2/eip:Eip": "elastic-ip",
    "aws:ec2/flowLog:FlowLog": "vpc-flow-log",
    "aws:ec2/internetGateway:InternetGateway": "internet-gateway",
    "aws:ec2/launchTemplate:LaunchTemplate": "launch-template",
    "aws:ec2/natGateway:NatGateway": "natgateway",
    "aws:ec2/routeTable:RouteTable": "route-table",
    "aws:ec2/securityGroup:SecurityGroup": "security-group",
    "aws:ec2/subnet:Subnet": "subnet",
    "aws:ec2/vpc:Vpc": "vpc",
    "aws:ec2/vpcEndpoint:VpcEndpoint": "vpc-endpoint",
    "aws:ec2/vpcEndpointService:VpcEndpointService": "vpc-endpoint-service",
    "aws:ec2/vpcPeeringConnection:VpcPeeringConnection": "vpc-peering-connection",
    "aws:ec2transitgateway/vpcAttachment:VpcAttachment": "transit-gateway-attachment",
    "aws:eks/accessEntry:AccessEntry": "access-entry",
    "aws:eks/addon:Addon": "addon",
    "aws:eks/cluster:Cluster": "cluster",
    "aws:eks/nodeGroup:NodeGroup": "nodegroup",
    "aws:eks/podIdentityAssociation:PodIdentityAssociation": "podidentityassociation",
    "aws:s3/bucket:Bucket": "bucket",
    "aws:s3/bucketPolicy:BucketPolicy": "bucket",
    "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule": "security-group-rule",
}
"""How AWS's policies call a type: for actions that any of several kinds of resources may mean."""
EMPTYING = {"DeleteObjects": "DeleteObjectVersion"}
BESIDE = {
    "ec2:DisassociateAddress": ("elastic-ip", "network-interface"),
    "ec2:DisassociateRouteTable": ("route-table", "subnet"),
    "ec2:ReplaceRouteTableAssociation": ("route-table", "subnet"),
    "s3:DeleteObjectVersion": ("object",),
}
"""The kinds that such an action looks at together."""

GROUP = f"log-group:/byoc/{SCOPE.prefix}/flow-logs"
SHARED = f"arn:aws:ram:{SCOPE.region}:{NEIGHBOUR}:"
ARNS = {
    "transit-gateway": f"arn:aws:ec2:{SCOPE.region}:{NEIGHBOUR}:transit-gateway/tgw-1",
    "resource-share": f"{SHARED}resource-share/1",
    "resource-share-invitation": f"{SHARED}resource-share-invitation/1",
    "cluster": SCOPE.cluster_arn,
    "role": SCOPE.role_arn("thanos"),
    "alias": f"arn:aws:kms:{SCOPE.region}:{SCOPE.account}:alias/{SCOPE.prefix}-logs",
    "log-group": f"arn:aws:logs:{SCOPE.region}:{SCOPE.account}:{GROUP}",
}
OF_BUCKETS = {"bucket": "", "object": "/ch-s3-main-1/part"}
PURPOSES = {
    "aws:s3/bucketLogging:BucketLogging":
        (BucketPurpose.DATA, BucketPurpose.BACKUP, BucketPurpose.MONITORING),
    "aws:s3/bucketObjectLockConfiguration:BucketObjectLockConfiguration":
        (BucketPurpose.BACKUP, BucketPurpose.REPLICA),
    "aws:s3/bucketReplicationConfig:BucketReplicationConfig": (BucketPurpose.BACKUP,),
}  # fmt: skip
"""Settings that not every bucket has."""


def phases(type_: str, change: Change) -> frozenset[Phase]:
    """Whose role makes such a change."""
    both = frozenset({Phase.PROVISION, Phase.OPERATE})
    daily = type_ in DAILY or (type_ == "aws:eks/cluster:Cluster" and change is not Change.CREATE)
    match change:
        case Change.CREATE | Change.UPDATE:
            return both if daily else frozenset({Phase.PROVISION})
        case Change.READ:
            return frozenset(Phase) if daily else frozenset(Phase) - {Phase.OPERATE}
        case Change.DELETE:
            own = frozenset[Phase]() if type_ in LASTING else frozenset({Phase.PROVISION})
            return own | {Phase.DEPROVISION} | (both if type_ in DAILY else frozenset())


@functools.cache
def provider_asks() -> tuple[Recorded, ...]:
    """Every request of the official provider, in each phase whose role makes it."""
    return tuple(
        Recorded(phase=phase, call=f"official provider, {change} of {type_}", ask=ask)
        for type_ in recorded_calls()
        for change in Change
        for ask in requests(type_, change)
        for phase in phases(type_, change)
        if not (change is Change.UPDATE and phase is Phase.OPERATE and ask.action in TAGS)
    )


@functools.cache
def recorded_calls() -> Mapping[str, Mapping[str, str]]:
    found: dict[str, dict[str, str]] = json.loads(CALLS.read_text())["types"]
    return found


def known_calls() -> set[str]:
    """Of all types and functions, and of the provider's own start."""
    of_types = (calls(type_, change) for type_ in recorded_calls() for change in Change)
    return set(json.loads(CALLS.read_text())["other"].split()).union(*of_types)


def calls(type_: str, change: Change) -> list[str]:
    told = recorded_calls()[type_].get(change, "").split()
    return sorted({*told, *READ_IN_SOURCE.get((type_, change), "").split()})


def requests(type_: str, change: Change) -> Iterator[Ask]:
    for call in calls(type_, change):
        found = action(right_of(call))
        assert found is not None, f"{call} is no action"
        if (type_, found.name) in OF_OTHERS:
            continue
        for resource in resources(found, type_):
            context = about_tags(change, call) | GENERAL
            yield without_unsupported_keys(
                Ask(action=found.name, resource=resource, context=context)
            )


def right_of(call: str) -> str:
    service, _, name = call.partition(":")
    if service != "s3":
        return call
    return f"s3:{EMPTYING.get(name) or BUCKET_ACTIONS.get(name, name)}"


def resources(found: Action, type_: str) -> list[str]:
    """One for each kind that must be allowed; the type's own where AWS accepts several."""
    required = [kind.name for kind in found.types if kind.required]
    if not found.types:
        return ["*"]
    kinds = BESIDE.get(found.name) or required or (ABOUT.get(type_, ""),)
    return [one for kind in kinds for one in arns(found, kind, type_)]


def arns(found: Action, kind: str, type_: str) -> list[str]:
    if kind in OF_BUCKETS:
        buckets = PURPOSES.get(type_, tuple(BucketPurpose))
        return [f"{SCOPE.bucket_arn(purpose)}{OF_BUCKETS[kind]}" for purpose in buckets]
    return [arn(found, kind)]


def arn(found: Action, kind: str) -> str:
    if kind in ARNS:
        return ARNS[kind]
    pattern = next(known.pattern for known in found.types if known.name == kind)
    _, _, service, _, _, rest = pattern.split(":", 5)
    own = rest.replace("*", SCOPE.cluster_name, 1) if service == "eks" else rest
    return f"arn:aws:{service}:{SCOPE.region}:{SCOPE.account}:{own.replace('*', '1')}"


def about_tags(change: Change, call: str) -> dict[str, Any]:
    """What is made gets our tag; of what exists, other tags are changed."""
    there = {f"aws:ResourceTag/{TAG}": "true"}
    if change is not Change.CREATE:
        return there | {"aws:RequestTag/team": "data", "aws:TagKeys": ["team"]}
    return there | {f"aws:RequestTag/{TAG}": "true", "aws:TagKeys": [TAG, "team"]}


GENERAL: dict[str, Any] = {
    "aws:RequestedRegion": SCOPE.region,
    "aws:ResourceAccount": SCOPE.account,
    "iam:PermissionsBoundary": SCOPE.boundary_arn,
    "iam:PolicyARN": SCOPE.fill(CNI),
    "eks:policyArn": SCOPE.fill(ADMIN_POLICY),
}
