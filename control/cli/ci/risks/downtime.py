"""Finds planned steps that cause downtime or restarts."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from control.cli.ci.permissions.grants import kind_of
from control.cli.ci.plans.steps import Step, at
from control.operations.deployments.events import Change

OWN = "kubernetes:byoc.clickhouse.dev"
STOPS: Mapping[str, str] = {
    "aws:eks/cluster:Cluster": "everything in the cluster stops",
    "aws:eks/nodeGroup:NodeGroup": "its nodes are drained and their pods move",
    "aws:eks/addon:Addon": "its function in the cluster is interrupted",
    "gcp:container/cluster:Cluster": "everything in the cluster stops",
    "gcp:container/nodePool:NodePool": "its nodes are drained and their pods move",
    "gcp:compute/network:Network": "the whole network is deleted",
    "gcp:compute/subnetwork:Subnetwork": "everything with an address in it stops",
    "gcp:compute/routerNat:RouterNat": "connections to the internet break",
    "gcp:compute/address:Address": (
        "the address changes; other parties may have it in an allowlist"
    ),
    "aws:ec2/vpc:Vpc": "the whole network is deleted",
    "aws:ec2/subnet:Subnet": "everything with an address in it stops",
    "aws:ec2/natGateway:NatGateway": "connections to the internet break, and their address changes",
    "aws:ec2/eip:Eip": "the public address changes; other parties may have it in an allowlist",
    "aws:ec2/internetGateway:InternetGateway": "there is no internet access",
    "aws:ec2/routeTable:RouteTable": "its subnets lose their routes",
    "aws:ec2/route:Route": "this route is missing, temporarily or permanently",
    "aws:ec2/vpcEndpoint:VpcEndpoint": "private access to this AWS service is interrupted",
    "aws:ec2/vpcPeeringConnection:VpcPeeringConnection": "the peered network is disconnected",
    "aws:ec2/routeTableAssociation:RouteTableAssociation": "its subnet uses the VPC's main routes",
    "aws:ec2/vpcEndpointService:VpcEndpointService": "other VPCs lose their private connection",
    "aws:ec2/vpcEndpointConnectionAccepter:VpcEndpointConnectionAccepter": (
        "another VPC loses its private connection"
    ),
    "aws:ec2transitgateway/vpcAttachment:VpcAttachment": "connections through the hub break",
    "aws:ec2transitgateway/vpcAttachmentAccepter:VpcAttachmentAccepter": (
        "connections through the hub break"
    ),
    "aws:ram/resourceShareAccepter:ResourceShareAccepter": (
        "what another account shares, such as its transit gateway, cannot be used"
    ),
    "aws:lb/loadBalancer:LoadBalancer": "connections break, and its address changes",
    "aws:iam/role:Role": "nobody can assume this role temporarily",
    "aws:iam/instanceProfile:InstanceProfile": "new nodes have no role",
    "aws:iam/openIdConnectProvider:OpenIdConnectProvider": "those who sign in with it cannot",
    "aws:eks/accessEntry:AccessEntry": "its role cannot connect to the cluster",
    "aws:eks/podIdentityAssociation:PodIdentityAssociation": "its pods temporarily have no role",
    "kubernetes:apps:Deployment": "its pods stop",
    "kubernetes:apps:StatefulSet": "its pods stop",
    "kubernetes:apps:DaemonSet": "its pods stop",
    "kubernetes:core:Service": "its address changes, and connections break",
    "kubernetes:core:ServiceAccount": "its pods temporarily have no identity",
    "kubernetes:networking.k8s.io:Ingress": "clients cannot connect through it",
    f"{OWN}:Service": "it cannot be queried",
    f"{OWN}:Warehouse": "none of its services can be queried",
}


def messages(step: Step) -> Iterator[str]:
    kind = kind_of(step.type)
    if step.goes and kind in STOPS:
        how = "deleted" if step.change is Change.DELETE else "replaced"
        because = ", ".join(f"`{cause}`" for cause in step.causes)
        yield f"is {how}{f' because of {because}' if because else ''}: {STOPS[kind]}"
    elif step.old and step.new:
        yield from interruptions(step, kind)


@dataclass(frozen=True, kw_only=True)
class Interruption:
    """An in-place update that users notice. `felt` compares the old and new values."""

    type: str
    path: str
    felt: Callable[[Any, Any], bool]
    says: str


def changes(old: Any, new: Any) -> bool:
    return bool(old != new)


def falls(old: Any, new: Any) -> bool:
    return isinstance(old, int | float) and isinstance(new, int | float) and new < old


INTERRUPTIONS = (
    Interruption(
        type="aws:eks/cluster:Cluster",
        path="version",
        felt=changes,
        says="Kubernetes and then the nodes change from {old} to {new}; this cannot be undone",
    ),
    *(
        Interruption(
            type="aws:eks/nodeGroup:NodeGroup",
            path=path,
            felt=changes,
            says=f"{path} changes: every node in the group is drained and replaced",
        )
        for path in ("version", "releaseVersion", "launchTemplate.version", "launchTemplate.id")
    ),
    *(
        Interruption(
            type="aws:eks/nodeGroup:NodeGroup",
            path=f"scalingConfig.{path}",
            felt=falls,
            says=f"{path} drops from {{old}} to {{new}}: pods on removed nodes move",
        )
        for path in ("minSize", "desiredSize", "maxSize")
    ),
    Interruption(
        type="kubernetes:apps:StatefulSet",
        path="spec.template",
        felt=changes,
        says="its pods restart one by one",
    ),
    Interruption(
        type="kubernetes:apps:StatefulSet",
        path="spec.replicas",
        felt=falls,
        says="is scaled down from {old} to {new} pods",
    ),
    Interruption(
        type="kubernetes:apps:Deployment",
        path="spec.replicas",
        felt=falls,
        says="is scaled down from {old} to {new} pods",
    ),
    Interruption(
        type=f"{OWN}:Service",
        path="spec.desired",
        felt=lambda old, new: old != new and new == "Stopped",
        says="is stopped and cannot be queried",
    ),
    Interruption(
        type=f"{OWN}:Service",
        path="spec.replicas",
        felt=falls,
        says="is scaled down from {old} to {new} replicas without interruption",
    ),
    Interruption(
        type=f"{OWN}:Warehouse",
        path="spec.keeper.replicas",
        felt=changes,
        says="Keeper is scaled from {old} to {new} members, one at a time, without interruption",
    ),
    Interruption(
        type=f"{OWN}:Warehouse",
        path="spec.version",
        felt=changes,
        says="ClickHouse changes from {old} to {new}: new replicas start before old ones stop",
    ),
)


def interruptions(step: Step, kind: str) -> Iterator[str]:
    for each in INTERRUPTIONS:
        old, new = at(step.old, each.path), at(step.new, each.path)
        if each.type == kind and each.felt(old, new):
            yield each.says.format(old=value_text(old), new=value_text(new))


def value_text(value: Any) -> str:
    return (
        "the default" if value is None else f"{value:g}" if isinstance(value, float) else f"{value}"
    )
