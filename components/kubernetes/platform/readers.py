"""Read-only access for planning and drift detection: our custom resources, individual objects of
the stack, and the pods that determine whether a Deployment is healthy. Secrets are excluded,
because planning does not need them and they are not checked for drift."""

import re
from dataclasses import replace

from clickhouse_byoc.components.kubernetes.deployment import Deployment
from clickhouse_byoc.components.kubernetes.names import API_GROUP, PERMANENT, Namespace
from clickhouse_byoc.components.kubernetes.rights import RBAC, Holder, Right, bind
from clickhouse_byoc.components.kubernetes.workload import Children

READERS = "readers"
SINGLE_ACCOUNT = re.compile(r".+@.+|[0-9a-f-]{36}")
"""Matches an email address or an Entra ID object ID."""
GET = {"get": "compares an object with its recorded state"}
LIST = {"list": "a Deployment whose pods cannot be seen counts as unhealthy, which plans an update"}


def drift_rights(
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
    *drift_rights("", "configmaps", "services", "serviceaccounts"),
    *drift_rights("apps", "deployments", "statefulsets"),
    *drift_rights("cert-manager.io", "certificates"),
    *drift_rights("cert-manager.io", "clusterissuers", namespaced=False),
    *drift_rights("networking.k8s.io", "networkpolicies"),
    *drift_rights("policy", "poddisruptionbudgets"),
    *drift_rights(RBAC, "roles", "rolebindings"),
    *drift_rights(API_GROUP, "services", "warehouses", "pipes"),
    *drift_rights("", "namespaces", namespaced=False),
    *drift_rights(
        "admissionregistration.k8s.io",
        "validatingadmissionpolicies",
        "validatingadmissionpolicybindings",
        namespaced=False,
    ),
    *drift_rights("apiextensions.k8s.io", "customresourcedefinitions", namespaced=False),
    *drift_rights(RBAC, "clusterroles", "clusterrolebindings", namespaced=False),
    *drift_rights("scheduling.k8s.io", "priorityclasses", namespaced=False),
    *drift_rights("storage.k8s.io", "storageclasses", namespaced=False),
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
    *drift_rights("", "configmaps", "serviceaccounts", namespaces=LOGS),
    *drift_rights("apps", "daemonsets", namespaces=LOGS),
    *drift_rights("networking.k8s.io", "networkpolicies", namespaces=LOGS),
    *drift_rights(RBAC, "roles", "rolebindings", namespaces=LOGS),
)
"""These rights apply in the namespace that only exists if logs are collected."""


def create_readers(
    children: Children,
    deployment: Deployment,
    readers: str,
    rights: tuple[Right, ...] = READER_RIGHTS,
) -> None:
    """`readers` is a group, or a single account."""
    holder = Holder(
        deployment=deployment,
        name=READERS,
        component=READERS,
        subject={
            "kind": "User" if SINGLE_ACCOUNT.fullmatch(readers) else "Group",
            "name": readers,
            "api_group": RBAC,
        },
    )
    if deployment.cloud.pod_network.node_dns_cidrs:
        rights += tuple(
            replace(right, group="cilium.io", resource="ciliumnetworkpolicies")
            for right in rights
            if right.resource == "networkpolicies"
        )
    bind(children, holder, rights)
