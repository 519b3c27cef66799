"""Connects to the deployment's own Prometheus, and to the Thanos querier if there is one."""

from __future__ import annotations

import ipaddress

import httpx2

from clickhouse_byoc.common.connection_pool import shared_client
from clickhouse_byoc.common.prometheus import TIMEOUT_S, Prometheus
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.names import APP_LABEL
from clickhouse_byoc.contract.ports import MONITORING_PORTS
from clickhouse_byoc.errors import UnreachableError
from clickhouse_byoc.operations.cluster import POD, Cluster
from clickhouse_byoc.operations.sql.tunnel import PodPort, client_through

NAMESPACE = "byoc-monitoring"
PROMETHEUS, PORT = "prometheus", MONITORING_PORTS["prometheus"]
QUERIER, QUERIER_PORT = "thanos-query", MONITORING_PORTS["thanos-query"]


def connect_prometheus(cluster: Cluster) -> Prometheus:
    """Connects to the pods through the API server, or directly if they run on this machine."""
    pod = pod_with(cluster, PROMETHEUS, container=PROMETHEUS)
    if pod is None:
        raise UnreachableError(
            "The deployment's Prometheus is not ready.",
            f"Check its pods in the namespace {NAMESPACE}.",
        )
    querier = pod_with(cluster, QUERIER, container="thanos")
    history = None if querier is None else connect_pod(cluster, querier, QUERIER_PORT)
    return connect_pod(cluster, pod, PORT, history)


def connect_pod(
    cluster: Cluster, pod: Document, port: int, history: Prometheus | None = None
) -> Prometheus:
    name, address = pod["metadata"]["name"], pod["status"]["podIP"]
    timeout = httpx2.Timeout(TIMEOUT_S, connect=10)
    if ipaddress.ip_address(address).is_loopback:
        client = shared_client(timeout=timeout, trust_env=False)
    else:
        client = client_through(cluster.http, PodPort(namespace=NAMESPACE, pod=name, port=port))
        client.timeout = timeout
    host = f"[{address}]" if ":" in address else address
    return Prometheus(f"http://{host}:{port}", client=client, history=history)


def pod_with(cluster: Cluster, app: str, *, container: str) -> Document | None:
    """Prometheus responds even if the Thanos sidecar in its pod is not ready."""
    pods = cluster.list(POD, NAMESPACE, labels={APP_LABEL: app})
    return next((pod for pod in pods if is_ready(pod, container)), None)


def is_ready(pod: Document, container: str) -> bool:
    statuses = pod.get("status", {}).get("containerStatuses") or ()
    return any(each["name"] == container and each["ready"] for each in statuses)
