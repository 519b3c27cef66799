"""The network path of a session: what the Tailscale router may reach while access is active."""

from dataclasses import dataclass

from clickhouse_byoc.access.session import Manifest, document
from clickhouse_byoc.contract.access_request import AccessRequest
from clickhouse_byoc.contract.access_scopes import RoleName, Scope
from clickhouse_byoc.contract.names import (
    APP_LABEL,
    MONITORING_NAMESPACE,
    NAMESPACE,
    SERVICE_LABEL,
    TAILSCALE_NAMESPACE,
    WAREHOUSE_LABEL,
)
from clickhouse_byoc.contract.ports import HTTP_PORT, MONITORING_PORTS, TCP_PORT

SQL = "sql"
PATH_NAMESPACES = (NAMESPACE, MONITORING_NAMESPACE, TAILSCALE_NAMESPACE)
"""A session has at most one network policy in each. The router's is deleted last."""
POLICY_PREFIX = "access."
"""No other policy has a dot in its name, so a request cannot be named after one."""


@dataclass(frozen=True, kw_only=True)
class Destination:
    namespace: str
    services: dict[str, str]
    """Kubernetes Services, by the name under which the requester gets their addresses."""
    pods: Manifest
    """A label selector. EKS only allows the address of a Service whose own selector matches it."""
    ports: tuple[int, ...]


def destination_of(request: AccessRequest, warehouse: str) -> Destination | None:
    """`warehouse` is empty unless the session has a database user. The router can always reach
    the API server."""
    if warehouse:
        return Destination(
            namespace=NAMESPACE,
            services={SQL: f"{warehouse}-{request.service}"},
            pods={"matchLabels": {WAREHOUSE_LABEL: warehouse, SERVICE_LABEL: request.service}},
            ports=(HTTP_PORT, TCP_PORT),
        )
    if request.service or Scope.METRICS not in request.scopes:
        return None
    apps = {"key": APP_LABEL, "operator": "In", "values": list(MONITORING_PORTS)}
    return Destination(
        namespace=MONITORING_NAMESPACE,
        services={app: app for app in MONITORING_PORTS},
        pods={"matchExpressions": [apps]},
        ports=tuple(MONITORING_PORTS.values()),
    )


def path_policies(request: AccessRequest, destination: Destination) -> list[Manifest]:
    """Both namespaces deny by default, so each end needs a policy."""
    router = {"matchLabels": {APP_LABEL: "tailscale"}}
    ports = [{"port": port, "protocol": "TCP"} for port in destination.ports]
    specs = {
        TAILSCALE_NAMESPACE: {
            "podSelector": router,
            "policyTypes": ["Egress"],
            "egress": [{"to": [peer(destination.namespace, destination.pods)], "ports": ports}],
        },
        destination.namespace: {
            "podSelector": destination.pods,
            "policyTypes": ["Ingress"],
            "ingress": [{"from": [peer(TAILSCALE_NAMESPACE, router)], "ports": ports}],
        },
    }
    name = POLICY_PREFIX + request.name
    return [
        document(request, "networking.k8s.io/v1", "NetworkPolicy", RoleName(namespace, name))
        | {"spec": spec}
        for namespace, spec in specs.items()
    ]


def peer(namespace: str, pods: Manifest) -> Manifest:
    return {
        "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": namespace}},
        "podSelector": pods,
    }
