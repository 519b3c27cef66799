"""Read-only access for planning and drift detection: our custom resources, individual objects of
the stack, and the pods that determine whether a Deployment is healthy. Secrets are excluded,
because planning does not need them and they are not checked for drift."""

from clickhouse_byoc.components.kubernetes.deployment import Deployment
from clickhouse_byoc.components.kubernetes.names import API_GROUP, PERMANENT, Namespace
from clickhouse_byoc.components.kubernetes.rights import RBAC, Holder, Right, bind
from clickhouse_byoc.components.kubernetes.workload import Children

READERS = "readers"
GET = {"get": "compares an object with its recorded state"}
LIST = {"list": "a Deployment whose pods cannot be seen counts as unhealthy, which plans an update"}


def seen(
    group: str,
    *resources: str,
    namespaced: bool = True,
    namespaces: tuple[Namespace, ...] = PERMANENT,
) -> tuple[Right, ...]:
    return tuple(
        Right(
            feature="drift",
            group=group,
            resource=resource,
            reasons=GET,
            namespaces=namespaces if namespaced else (),
        )
        for resource in resources
    )


JUDGED_BY = (("apps", "replicasets"), ("", "pods"))

READER_RIGHTS = (
    *seen("", "configmaps", "services", "serviceaccounts"),
    *seen("apps", "deployments", "statefulsets"),
    *seen("cert-manager.io", "certificates"),
    *seen("cert-manager.io", "clusterissuers", namespaced=False),
    *seen("networking.k8s.io", "networkpolicies"),
    *seen("policy", "poddisruptionbudgets"),
    *seen(RBAC, "roles", "rolebindings"),
    *seen(API_GROUP, "services", "warehouses"),
    *seen("", "namespaces", namespaced=False),
    *seen(
        "admissionregistration.k8s.io",
        "validatingadmissionpolicies",
        "validatingadmissionpolicybindings",
        namespaced=False,
    ),
    *seen("apiextensions.k8s.io", "customresourcedefinitions", namespaced=False),
    *seen(RBAC, "clusterroles", "clusterrolebindings", namespaced=False),
    *seen("scheduling.k8s.io", "priorityclasses", namespaced=False),
    *seen("storage.k8s.io", "storageclasses", namespaced=False),
    *(
        Right(
            feature="drift",
            group=group,
            resource=resource,
            reasons=LIST,
            namespaces=PERMANENT,
        )
        for group, resource in JUDGED_BY
    ),
)


LOGS = (Namespace.LOGS,)
LOG_READER_RIGHTS = (
    *seen("", "configmaps", "serviceaccounts", namespaces=LOGS),
    *seen("apps", "daemonsets", namespaces=LOGS),
    *seen("networking.k8s.io", "networkpolicies", namespaces=LOGS),
    *seen(RBAC, "roles", "rolebindings", namespaces=LOGS),
)
"""In the namespace that only exists if logs are collected."""


def create_readers(
    children: Children,
    deployment: Deployment,
    readers: str,
    rights: tuple[Right, ...] = READER_RIGHTS,
) -> None:
    """`readers` is a group, or the address of a single account."""
    holder = Holder(
        deployment=deployment,
        name=READERS,
        component=READERS,
        subject={
            "kind": "User" if "@" in readers else "Group",
            "name": readers,
            "api_group": RBAC,
        },
    )
    bind(children, holder, rights)
