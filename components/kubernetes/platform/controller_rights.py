"""Kubernetes permissions of the controller, with reasons."""

from collections.abc import Mapping

from clickhouse_byoc.access.tailnet_path import PATH_NAMESPACES
from clickhouse_byoc.components.kubernetes.names import (
    API_GROUP,
    DEPLOYMENT_CONFIG_MAP,
    Namespace,
)
from clickhouse_byoc.components.kubernetes.rights import RBAC, Right
from clickhouse_byoc.contract.access_scopes import roles
from clickhouse_byoc.contract.ports import MONITORING_PORTS
from clickhouse_byoc.seeding.contract_results import RESULTS

GET = {"get": "compares the current state with the desired state"}
LIST = {"list": "reads all objects at startup, and after missed events"}
WATCH = {"watch": "receives changes immediately, without polling"}


def right(
    feature: str,
    group: str,
    resource: str,
    reasons: Mapping[str, str],
    *,
    namespace: Namespace = Namespace.CLICKHOUSE,
    names: tuple[str, ...] = (),
) -> Right:
    return Right(
        feature=feature,
        group=group,
        resource=resource,
        reasons=reasons,
        namespaces=(namespace,),
        names=names,
    )


def own(resource: str) -> tuple[Right, Right]:
    """Our custom resources: users and the control plane write the spec, the controller writes
    the status."""
    return (
        right(
            "reconcile",
            API_GROUP,
            resource,
            GET | LIST | WATCH | {"patch": "sets the finalizer for an orderly deletion"},
        ),
        right(
            "reconcile", API_GROUP, f"{resource}/status", {"patch": "reports phase and progress"}
        ),
    )


CONTROLLER_RIGHTS = (
    *own("warehouses"),
    *own("services"),
    *own("backups"),
    *own("pipes"),
    right(
        "backups",
        API_GROUP,
        "backups",
        {
            "create": "creates one when it is due",
            "delete": "deletes expired ones",
        },
    ),
    right(
        "replicas",
        "apps",
        "statefulsets",
        GET
        | LIST
        | WATCH
        | {
            "create": "creates one for each replica and Keeper cluster",
            "patch": "stops and starts a replica, and records its progress",
            "delete": "deletes a drained replica",
        },
    ),
    right(
        "replicas",
        "",
        "pods",
        GET
        | LIST
        | WATCH
        | {
            "create": "creates the pods of the collector, and those that pack seeds",
            "patch": "sets the label that adds a replica to its Service",
            "delete": "deletes those pods when they have ended, and that of a repaired replica",
        },
    ),
    right("replicas", "", "pods/log", {"get": "reports why a server does not start"}),
    right(
        "replicas",
        "",
        "persistentvolumeclaims",
        GET
        | LIST
        | WATCH
        | {
            "patch": "notes a replica's state on its volume, enlarges it, and detaches a kept one",
            "delete": "deletes the volume of a deleted replica",
        },
    ),
    right(
        "configuration",
        "",
        "configmaps",
        GET
        | LIST
        | WATCH
        | {
            "create": "creates the configuration of servers and Keeper",
            "patch": "updates it when the desired state changes",
            "delete": "deletes that of a deleted replica",
        },
    ),
    right(
        "configuration",
        "",
        "secrets",
        {
            "get": "reads its password, its copy of SQL users, the files of a serverConfig, the"
            " passwords of declared users, and the expiry of a service's certificate",
            "create": "stores passwords, data keys, that copy and what a restore left inactive",
            "patch": "updates that copy and the data keys, and gives each replica its files",
            "delete": "deletes them with the replica, or with the warehouse and its data",
        },
    ),
    right(
        "endpoints",
        "",
        "services",
        GET
        | LIST
        | WATCH
        | {
            "create": "creates the client endpoint and peer names of a service",
            "patch": "corrects their ports and selectors",
            "delete": "deletes those of a deleted warehouse",
        },
    ),
    right(
        "availability",
        "policy",
        "poddisruptionbudgets",
        GET
        | LIST
        | WATCH
        | {
            "create": "makes node drains evict one replica at a time",
            "patch": "corrects its selector",
            "delete": "deletes that of a deleted warehouse",
        },
    ),
    right(
        "allow-list",
        "networking.k8s.io",
        "networkpolicies",
        GET
        | LIST
        | WATCH
        | {
            "create": "allows the listed networks to reach a service's pods",
            "patch": "updates it when the list changes",
        },
    ),
    right(
        "explain",
        "",
        "events",
        {
            "create": "records the reasons for its actions, for kubectl describe",
            "list": "sees that a node is being added for a pod, and waits longer",
        },
    ),
    right(
        "configuration",
        "",
        "configmaps",
        LIST | WATCH | {"get": "reads region, buckets and images of the deployment"},
        namespace=Namespace.SYSTEM,
        names=(DEPLOYMENT_CONFIG_MAP,),
    ),
    right(
        "replicas",
        "",
        "configmaps",
        {"get": "reads which versions have passed the contract test of seeding"},
        namespace=Namespace.SYSTEM,
        names=(RESULTS,),
    ),
)


def session(resource: str, reasons: Mapping[str, str], group: str = "") -> Right:
    return right("access", group, resource, reasons, namespace=Namespace.ACCESS)


def binding_rights(namespace: Namespace) -> tuple[Right, Right]:
    """`bind` lets the controller grant these roles, and no others, without having them itself."""
    names = tuple(role.name for role in sorted(roles()) if role.namespace == namespace)
    bound = {"bind": "grants a session the roles of its scopes"}
    made = {
        "create": "grants a session its roles",
        "delete": "ends a session",
    }
    return (
        right("access", RBAC, "roles", bound, namespace=namespace, names=names),
        right("access", RBAC, "rolebindings", made, namespace=namespace),
    )


ACCESS_RIGHTS = (
    *(
        right("access", API_GROUP, resource, LIST | WATCH, namespace=Namespace.SYSTEM)
        for resource in ("accessrequests", "accesspolicies")
    ),
    right(
        "access",
        API_GROUP,
        "accessrequests/status",
        {"patch": "reports decisions, expiry and the log"},
        namespace=Namespace.SYSTEM,
    ),
    session(
        "serviceaccounts",
        {
            "create": "creates the account of a session",
            "list": "finds sessions whose request is over or deleted",
            "delete": "makes the tokens of a session invalid",
        },
    ),
    session("serviceaccounts/token", {"create": "issues a token that ends with the session"}),
    session(
        "secrets",
        {
            "create": "stores the credentials of a session",
            "get": "creates the database user with the same password",
            "patch": "adds a new token before the old one expires",
            "delete": "deletes the credentials of a session",
        },
    ),
    session(
        "roles",
        {
            "create": "lets the requester read the credentials of the session",
            "delete": "hides them again when the session ends",
        },
        RBAC,
    ),
    session(
        "rolebindings",
        {
            "create": "lets the requester read the credentials of the session",
            "delete": "hides them again when the session ends",
        },
        RBAC,
    ),
    *(
        one
        for namespace in Namespace
        if any(role.namespace == namespace for role in roles())
        for one in binding_rights(namespace)
    ),
)
"""The controller needs these rights to grant time-limited access."""

TAILNET_RIGHTS = (
    *(
        right(
            "access",
            "networking.k8s.io",
            "networkpolicies",
            {
                "create": "lets the Tailscale router reach what an approved request is for",
                "delete": "closes that path when the session ends",
            },
            namespace=Namespace(namespace),
        )
        for namespace in PATH_NAMESPACES
    ),
    right(
        "access",
        "networking.k8s.io",
        "networkpolicies",
        {"list": "finds paths whose request is over or deleted"},
        namespace=Namespace.TAILSCALE,
    ),
    right(
        "access",
        "",
        "services",
        {"get": "gives the requester the addresses of monitoring"},
        namespace=Namespace.MONITORING,
        names=tuple(MONITORING_PORTS),
    ),
)
"""These rights are granted only in deployments with a Tailscale router."""
