"""Whether a resource in the account belongs to a deployment."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from clickhouse_byoc.permissions.aws.names import Scope
from clickhouse_byoc.permissions.names import DEPLOYMENT_TAG

DNS_OWNER = "external-dns/owner"
OWNED = "owned"
"""Kubernetes marks the subnets of a VPC as `shared` if they belong to somebody else."""


@dataclass(frozen=True, kw_only=True)
class Item:
    id: str
    names: tuple[str, ...] = ()
    tags: Mapping[str, str] = field(default_factory=dict)
    raw: Mapping[str, Any] = field(default_factory=dict)


def ownership_reason(item: Item, scope: Scope) -> str | None:
    """Why it belongs to this deployment, or None. Tags take precedence over names."""
    deployment = item.tags.get(DEPLOYMENT_TAG)
    if deployment is not None:
        return f"tag {DEPLOYMENT_TAG}={scope.name}" if deployment == scope.name else None
    for key, value in cluster_tags(scope):
        if item.tags.get(key) == value:
            return f"tag {key}={value}"
    for name in item.names:
        if is_own_name(name, scope):
            return f"name {name}"
    return None


def cluster_tags(scope: Scope) -> tuple[tuple[str, str], ...]:
    """Tags that Kubernetes, its drivers, external-dns and EKS set on resources of a cluster."""
    cluster = scope.cluster_name
    return (
        (DNS_OWNER, scope.name),
        (f"kubernetes.io/cluster/{cluster}", OWNED),
        ("cluster.k8s.amazonaws.com/name", cluster),
        ("elbv2.k8s.aws/cluster", cluster),
        ("eks:cluster-name", cluster),
        ("aws:eks:cluster-name", cluster),
        ("eks:eks-cluster-name", cluster),
        ("KubernetesCluster", cluster),
    )


def is_own_name(name: str, scope: Scope) -> bool:
    cluster = scope.cluster_name
    exact = (cluster, f"Amazon EKS {cluster}")
    beginnings = (
        f"{scope.prefix}-",
        f"alias/{scope.prefix}-",
        f"/byoc/{scope.prefix}/",
        f"/aws/eks/{cluster}/",
        f"eks-cluster-sg-{cluster}-",
    )
    return name in exact or name.startswith(beginnings)
