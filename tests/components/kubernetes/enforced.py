"""The deployment as AWS's policy controller finds it: pods with addresses, Services, policies."""

from __future__ import annotations

import functools
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from datetime import UTC, datetime
from typing import Any

from clickhouse_byoc.collector.manifests import collector_pod
from clickhouse_byoc.collector.sweep import SweepOrder
from clickhouse_byoc.components.kubernetes.flows import Pods
from clickhouse_byoc.components.kubernetes.labels import selector
from clickhouse_byoc.contract.model import Front, Service, Warehouse
from clickhouse_byoc.contract.names import SERVING_LABEL
from clickhouse_byoc.warehouses.keeper.manifests import keeper_manifests
from clickhouse_byoc.warehouses.manifests.parts import SERVER_APP
from clickhouse_byoc.warehouses.manifests.replica import replica_manifests
from clickhouse_byoc.warehouses.manifests.service import service_manifests
from clickhouse_byoc.warehouses.pipes.postgres.debezium import Stage
from clickhouse_byoc.warehouses.pipes.postgres.pod import debezium_pod
from tests.components.kubernetes.aws_policies import Cluster, Pod
from tests.components.kubernetes.baseline import everything, objects, workloads
from tests.warehouses.samples import DEPLOYMENT, LAKE, MAIN, POSTGRES_PIPE

ACTIVATOR_PORT = 23_456
AWAKE = replace(MAIN, activator_port=ACTIVATOR_PORT, mysql=True)
ASLEEP = replace(AWAKE, front=Front.ACTIVATOR)
NAME_SERVICE_ADDRESS = "172.20.0.10"

NAME_SERVICE = {
    # As EKS makes it: kubectl get service -n kube-system kube-dns
    "kind": "Service",
    "metadata": {"namespace": "kube-system", "name": "kube-dns"},
    "spec": {
        "clusterIP": NAME_SERVICE_ADDRESS,
        "selector": {"k8s-app": "kube-dns"},
        "ports": [
            {"name": "dns", "port": 53, "targetPort": 53, "protocol": "UDP"},
            {"name": "dns-tcp", "port": 53, "targetPort": 53, "protocol": "TCP"},
        ],
    },
}
NAME_SERVER = Pod(
    namespace="kube-system",
    labels={"k8s-app": "kube-dns"},
    address="10.20.2.53",
    ports=(("dns", 53, "UDP"), ("dns-tcp", 53, "TCP")),
)


@functools.cache
def cluster(*services: Service, warehouse: Warehouse = LAKE) -> Cluster:
    """The whole platform with one warehouse, its Keeper and these services of it."""
    made = [
        *keeper_manifests(DEPLOYMENT, warehouse),
        *(each for service in services for each in service_manifests(service)),
        *(
            each
            for service in services
            for each in replica_manifests(DEPLOYMENT, warehouse, service, "k3x9q2")
        ),
    ]
    order = SweepOrder(lists=(), replicas=(), started_at=datetime.now(UTC), deletes=False)
    collector = collector_pod(DEPLOYMENT, warehouse, order)
    reader = debezium_pod(DEPLOYMENT, POSTGRES_PIPE, warehouse.name, Stage.STREAM, "digest")
    templates = [
        *({"metadata": pod["metadata"], "spec": {"template": pod}} for pod in (collector, reader)),
        *(item.inputs for item in workloads(everything())),
        *(each for each in made if each["kind"] == "StatefulSet"),
    ]
    every = [*objects(everything()), *made]
    return Cluster(
        pods=(*pods_of(templates), NAME_SERVER),
        services=(*with_addresses(of_kind(every, "Service")), NAME_SERVICE),
        policies=tuple(of_kind(every, "NetworkPolicy")),
    )


def of_kind(manifests: Iterable[Mapping[str, Any]], kind: str) -> list[Mapping[str, Any]]:
    native = {"v1", "networking.k8s.io/v1", "policy/v1"}
    return [m for m in manifests if m["kind"] == kind and m["apiVersion"] in native]


def pods_of(owners: Iterable[Mapping[str, Any]]) -> Iterator[Pod]:
    for number, owner in enumerate(owners, start=1):
        template = owner["spec"]["template"]
        yield Pod(
            namespace=owner["metadata"]["namespace"],
            labels=template["metadata"]["labels"] | admitted(template["metadata"]["labels"]),
            address=f"10.20.2.{number}",
            ports=tuple(
                (port["name"], port["containerPort"], port.get("protocol", "TCP"))
                for container in template["spec"]["containers"]
                for port in container.get("ports", ())
            ),
        )


def admitted(labels: Mapping[str, str]) -> dict[str, str]:
    """The controller labels a replica once it may serve."""
    return {SERVING_LABEL: "true"} if labels["app.kubernetes.io/name"] == SERVER_APP else {}


def with_addresses(services: list[Mapping[str, Any]]) -> Iterator[Mapping[str, Any]]:
    """As the API server gives them out; a headless Service has none."""
    for number, service in enumerate(services, start=100):
        spec = {"clusterIP": f"172.20.0.{number}", **service["spec"]}
        yield {**service, "spec": spec}


def pods_named(seen: Cluster, which: Pods) -> list[Pod]:
    wanted = selector(which.app) if which.app else {}
    found = [
        pod
        for pod in seen.pods
        if pod.namespace == which.namespace and wanted.items() <= pod.labels.items()
    ]
    assert found, which
    return found
