"""What a time-limited session may do in the cluster, by scope: each permission with its reason.

No permission gives access to user tables. That excludes Secrets, running commands in pods,
connecting to their ports, and everything that creates pods with a specification of the caller's
choice, because a pod can mount Secrets and volumes.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum

from clickhouse_byoc.contract.names import (
    GROUP,
    INGRESS_NAMESPACE,
    MONITORING_NAMESPACE,
    NAMESPACE,
    SYSTEM_NAMESPACE,
)


class Scope(StrEnum):
    METRICS = "metrics"
    SYSTEM_TABLES = "systemTables"
    KUBERNETES_READ = "kubernetesRead"
    KUBERNETES_WRITE = "kubernetesWrite"


IN_SQL = frozenset({Scope.METRICS, Scope.SYSTEM_TABLES})
"""Scopes with grants in the database; the tables are in `system_tables.py`."""


@dataclass(frozen=True, kw_only=True)
class Permission:
    scope: Scope
    namespaces: tuple[str, ...]
    group: str
    resource: str
    reasons: Mapping[str, str]
    """Maps verbs to reasons."""


OTHERS = (SYSTEM_NAMESPACE, MONITORING_NAMESPACE, INGRESS_NAMESPACE)
ALL = (NAMESPACE, *OTHERS)


def read_permission(
    group: str, resource: str, reason: str, namespaces: tuple[str, ...] = ALL
) -> Permission:
    return Permission(
        scope=Scope.KUBERNETES_READ,
        namespaces=namespaces,
        group=group,
        resource=resource,
        reasons=dict.fromkeys(("get", "list", "watch"), reason),
    )


PERMISSIONS = (
    Permission(
        scope=Scope.METRICS,
        namespaces=ALL,
        group="metrics.k8s.io",
        resource="pods",
        reasons=dict.fromkeys(("get", "list"), "CPU and memory of pods, for kubectl top"),
    ),
    read_permission(
        "", "pods", "phase, restarts and node of a pod; environments refer to Secrets only"
    ),
    read_permission("", "events", "why a pod is not scheduled or does not start"),
    read_permission("", "services", "where clients are sent"),
    read_permission("", "persistentvolumeclaims", "size and state of volumes"),
    read_permission("apps", "deployments", "whether a rollout is complete"),
    read_permission("apps", "replicasets", "whether a rollout is complete"),
    read_permission("apps", "statefulsets", "replicas, and the step that each has reached"),
    read_permission("discovery.k8s.io", "endpointslices", "which pods receive clients"),
    read_permission("networking.k8s.io", "networkpolicies", "why a connection is refused"),
    read_permission("policy", "poddisruptionbudgets", "why a node cannot be drained"),
    read_permission(GROUP, "warehouses", "desired state and progress", (NAMESPACE,)),
    read_permission(GROUP, "services", "desired state and progress", (NAMESPACE,)),
    read_permission(GROUP, "backups", "whether backups succeed", (NAMESPACE,)),
    # Logs of ClickHouse and of the ingress contain statements with values of users.
    Permission(
        scope=Scope.KUBERNETES_READ,
        namespaces=(SYSTEM_NAMESPACE, MONITORING_NAMESPACE),
        group="",
        resource="pods/log",
        reasons={"get": "why the controller acts, or a metric is missing"},
    ),
    Permission(
        scope=Scope.KUBERNETES_WRITE,
        namespaces=OTHERS,
        group="",
        resource="pods",
        reasons={"delete": "restarts a pod that hangs; Kubernetes creates the same one again"},
    ),
    Permission(
        scope=Scope.KUBERNETES_WRITE,
        namespaces=(NAMESPACE,),
        group="",
        resource="pods/eviction",
        reasons={"create": "restarts a replica, but only while the others can serve"},
    ),
)


@dataclass(frozen=True, order=True)
class RoleName:
    """A Role that the deployment contains, for sessions with this scope."""

    namespace: str
    name: str


def role_of(scope: Scope, namespace: str) -> RoleName:
    return RoleName(namespace, ROLE_NAMES[scope])


ROLE_NAMES = {
    Scope.METRICS: "access-metrics",
    Scope.KUBERNETES_READ: "access-kubernetes-read",
    Scope.KUBERNETES_WRITE: "access-kubernetes-write",
}


def roles() -> dict[RoleName, tuple[Permission, ...]]:
    found: dict[RoleName, tuple[Permission, ...]] = {}
    for permission in PERMISSIONS:
        for namespace in permission.namespaces:
            name = role_of(permission.scope, namespace)
            found[name] = (*found.get(name, ()), permission)
    return found


def roles_for(scopes: frozenset[Scope], *, service: bool) -> tuple[RoleName, ...]:
    """A session for one service gets only the roles in the namespace of warehouses."""
    return tuple(
        role
        for role in sorted(roles())
        if role.name in {ROLE_NAMES.get(scope) for scope in scopes}
        and (role.namespace == NAMESPACE or not service)
    )
