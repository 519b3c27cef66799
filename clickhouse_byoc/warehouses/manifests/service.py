"""Kubernetes objects of a service, other than its replicas."""

from dataclasses import replace

from clickhouse_byoc.contract.ingress import MIGRATIONS
from clickhouse_byoc.contract.model import Front, Service
from clickhouse_byoc.contract.mysql import MYSQL_ENDPOINT
from clickhouse_byoc.contract.names import APP_LABEL, GROUP, REPLICA_LABEL, SERVING_LABEL
from clickhouse_byoc.contract.ports import (
    HTTP_PORT,
    HTTPS_PORT,
    INTERSERVER_PORT,
    METRICS_PORT,
    MYSQL_PORT,
    MYSQL_TLS_PORT,
    NATIVE_TLS_PORT,
    TCP_PORT,
)
from clickhouse_byoc.warehouses.manifests.network_policies import allowlist_manifests
from clickhouse_byoc.warehouses.manifests.parts import (
    SERVER_APP,
    Manifest,
    metadata,
    service_labels,
    service_ports,
    service_selector,
)

ACTIVATOR_SELECTOR = {
    APP_LABEL: "activator",
    "app.kubernetes.io/part-of": "clickhouse-byoc",
}
SERVER_SELECTOR = {
    APP_LABEL: SERVER_APP,
    "app.kubernetes.io/part-of": "clickhouse-byoc",
}
"""Network policies select servers by these labels. EKS only applies a policy to a Service if its
own selector has them, too. Servers of every release carry them."""
FRONT, FRONT_REPLICA = f"{GROUP}/front", f"{GROUP}/front-replica"
"""Annotations on the Service for clients. The ingress reads the first. Without the second, a label
that is no longer wanted in the selector would go unnoticed."""
CLOSED = "closed"
"""The value of FRONT while the service admits no client."""
ACTIVATOR_OFFSETS = (0, 1)
"""Offsets from the activator's port of a service, for HTTP and for the native protocol."""

TLS_PORTS = {"https": HTTPS_PORT, "native-tls": NATIVE_TLS_PORT}
"""Keys are the port and endpoint names. The activator uses the same ports for all services."""


def service_manifests(service: Service) -> list[Manifest]:
    """A service that is being deleted has no clients, but others still fetch from its replicas."""
    if service.deleting:
        return [peers(service)]
    return [
        peers(service),
        clients(service),
        disruption_budget(service),
        *allowlist_manifests(service, ACTIVATOR_SELECTOR),
    ]


def peers(service: Service) -> Manifest:
    """DNS names of single replicas. They resolve before the replicas are ready, because replicas
    fetch parts before they serve."""
    return {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": metadata(service.peers_name, service, service_labels(service)),
        "spec": {
            "clusterIP": "None",
            "publishNotReadyAddresses": True,
            "selector": service_selector(service),
            "ports": service_ports(
                http=HTTP_PORT, tcp=TCP_PORT, interserver=INTERSERVER_PORT, metrics=METRICS_PORT
            ),
        },
    }


def clients(service: Service) -> Manifest:
    """Selects only replicas that the controller admitted, which excludes recreated pods, or the
    activator, where each service has its own ports."""
    if service.is_closed:
        service = replace(service, front=Front.REPLICAS, front_replica="")
    front = CLOSED if service.is_closed else service.front.value
    only = {} if service.front_replica is None else {REPLICA_LABEL: service.front_replica or "none"}
    notes = {FRONT: front, FRONT_REPLICA: only.get(REPLICA_LABEL, "all")}
    spec: Manifest = {
        "type": "ClusterIP",
        "selector": SERVER_SELECTOR | service_selector(service) | {SERVING_LABEL: "true"} | only,
        "ports": service_ports(http=HTTP_PORT, tcp=TCP_PORT),
    }
    if service.front is not Front.REPLICAS and service.activator_port is not None:
        spec |= {
            "selector": ACTIVATOR_SELECTOR,
            "ports": [
                port | {"targetPort": service.activator_port + offset}
                for port, offset in zip(spec["ports"], ACTIVATOR_OFFSETS, strict=True)
            ],
        }
    if service.mysql:
        # The target is a number, because running replicas get the port without a pod change.
        _, native = spec["ports"]
        target = native["targetPort"] if spec["selector"] == ACTIVATOR_SELECTOR else MYSQL_PORT
        spec["ports"].append(native | {"name": "mysql", "port": MYSQL_PORT, "targetPort": target})
    if service.tls is not None:
        held = service.front is not Front.REPLICAS
        spec["ports"] += [
            port | ({"targetPort": port["port"]} if held else {})
            for port in service_ports(**TLS_PORTS)
        ]
    return {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": metadata(service.full_name, service, service_labels(service), notes),
        "spec": spec,
    }


def disruption_budget(service: Service) -> Manifest:
    """Node drains evict one serving replica at a time; draining replicas can be evicted freely.

    This is an absolute number, not `maxUnavailable`: that is based on the matching pods, and a
    recreated pod does not match until it is admitted. A service that is idle or stopped has no
    minimum, because AKS refuses every upgrade while one is not below its number of pods.
    """
    rests = service.stop_wanted or service.front is Front.ACTIVATOR
    limit = {"maxUnavailable": 1} if rests else {"minAvailable": max(service.replicas - 1, 0)}
    return {
        "apiVersion": "policy/v1",
        "kind": "PodDisruptionBudget",
        "metadata": metadata(service.full_name, service, service_labels(service)),
        "spec": {
            **limit,
            "selector": {"matchLabels": service_selector(service) | {SERVING_LABEL: "true"}},
        },
    }


def endpoints(service: Service) -> list[Manifest]:
    host = f"{service.full_name}.{service.namespace}.svc.cluster.local"
    return [
        {"name": "http", "host": host, "port": HTTP_PORT},
        {"name": "native", "host": host, "port": TCP_PORT},
        *(
            {"name": name, "host": host, "port": port}
            for name, port in (TLS_PORTS.items() if service.tls else ())
        ),
        *(
            {"name": f"ingress-{name}", "host": service.outer_host, "port": port}
            for name, port in (TLS_PORTS.items() if service.outer_host else ())
        ),
        *([migrations_endpoint(service.outer_host)] if service.outer_host else []),
        *(
            [{"name": MYSQL_ENDPOINT, "host": service.outer_host, "port": MYSQL_TLS_PORT}]
            if service.outer_host and service.mysql and service.has_mysql_port
            else []
        ),
    ]


def migrations_endpoint(outer_host: str) -> Manifest:
    host = outer_host.replace(".", f"{MIGRATIONS}.", 1)
    return {"name": "ingress-migrations", "host": host, "port": NATIVE_TLS_PORT}
