"""Runs a real API server with our CRDs, a node that only writes status, and our controller as
processes, and builds the objects that they work on.
"""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import httpx2
from lightkube import Client, KubeConfig
from lightkube.generic_resource import create_global_resource
from lightkube.models.meta_v1 import ObjectMeta
from lightkube.resources.core_v1 import ConfigMap, Namespace
from lightkube.resources.scheduling_v1 import PriorityClass
from lightkube.types import PatchType

from benchmarks.simulated_node import BLOCK, START_S
from benchmarks.stack_env import ROOT
from benchmarks.watched import WatchCache
from clickhouse_byoc.clouds.cloud import DEFAULT, find_cloud
from clickhouse_byoc.contract.crds import crd_documents
from clickhouse_byoc.contract.names import API_VERSION, NAMESPACE
from clickhouse_byoc.contract.objects import service_from, warehouse_from
from clickhouse_byoc.controller.__main__ import new_rid, now
from clickhouse_byoc.controller.kubernetes.client import RESOURCES, SERVICE, WAREHOUSE, KubeClient
from clickhouse_byoc.controller.kubernetes.cluster import KubernetesCluster
from clickhouse_byoc.controller.operator import WORKERS
from clickhouse_byoc.controller.work_queue import Lane
from clickhouse_byoc.warehouses.keeper.manifests import keeper_manifests
from clickhouse_byoc.warehouses.manifests.replica import replica_manifests
from clickhouse_byoc.warehouses.manifests.service import service_manifests
from tests.kube_api import KubeApi, started_kube_api
from tests.waiting import wait_for

Documents = Sequence[dict[str, Any]]
FACTS = {"deployment": "bench", "region": "eu-central-1", "collector_service_account": "default"}
Definition = create_global_resource(
    "apiextensions.k8s.io", "v1", "CustomResourceDefinition", "customresourcedefinitions"
)


@contextmanager
def simulated_cluster(*, start_s: float = 0) -> Iterator[tuple[Client, KubeApi]]:
    """`start_s` is how long a scheduled pod takes to become ready."""
    with (
        control_plane() as (client, api),
        process("benchmarks.simulated_node", api, {START_S: str(start_s)}),
    ):
        yield client, api


@contextmanager
def control_plane(*options: str) -> Iterator[tuple[Client, KubeApi]]:
    with (
        tempfile.TemporaryDirectory() as name,
        started_kube_api(Path(name), "gw0", *options) as api,
    ):
        client = Client(KubeConfig.from_file(api.kubeconfig), timeout=httpx2.Timeout(60))
        prepare(client)
        yield client, api


def prepare(client: Client) -> None:
    for document in crd_documents():
        client.apply(Definition.from_dict(document), field_manager="bench", force=True)
    for name in (NAMESPACE, "byoc-system"):
        client.apply(Namespace(metadata=ObjectMeta(name=name)), field_manager="bench")
    priority = PriorityClass(metadata=ObjectMeta(name="byoc-data"), value=1_000_000)
    client.apply(priority, field_manager="bench", force=True)
    meta = ObjectMeta(name="deployment", namespace="byoc-system")
    client.apply(ConfigMap(metadata=meta, data=FACTS), field_manager="bench", force=True)
    wait_for(lambda: are_kinds_served(KubeClient(client)), within_s=60, what="kinds are served")


def are_kinds_served(kube: KubeClient) -> bool:
    try:
        return kube.list(SERVICE, NAMESPACE, {}) == [] == kube.list(WAREHOUSE, NAMESPACE, {})
    except Exception:
        return False


@contextmanager
def process(
    module: str, api: KubeApi, env: Mapping[str, str] | None = None
) -> Iterator[subprocess.Popen[str]]:
    about = {"KUBECONFIG": str(api.kubeconfig), BLOCK: str(api.block)}
    child = subprocess.Popen(
        [sys.executable, "-m", module],
        cwd=ROOT,
        env={**os.environ, **about, **(env or {})},
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
    )
    try:
        yield child
    finally:
        assert child.stdin is not None
        child.stdin.close()
        child.terminate()
        try:
            child.wait(10)
        except subprocess.TimeoutExpired:
            child.kill()
            child.wait()


def bare_documents(
    client: Client, service: str, *, replicas: int, keeper: bool = False
) -> list[Documents]:
    """Returns the documents that the controller would create for a service, grouped by replica."""
    kube = KubeClient(client)
    wanted = service_from(kube.find(SERVICE, NAMESPACE, service) or {})
    warehouse = warehouse_from(kube.find(WAREHOUSE, NAMESPACE, wanted.warehouse) or {})
    servers = find_cloud(DEFAULT).servers
    deployment = KubernetesCluster(kube, clock=now, server_cloud=servers).deployment()
    made: list[Documents] = [service_manifests(wanted)]
    if keeper:
        made.append(keeper_manifests(deployment, warehouse))
    rids = [new_rid() for _ in range(replicas)]
    return [*made, *(replica_manifests(deployment, warehouse, wanted, rid) for rid in rids)]


def apply_all(client: Client, groups: Sequence[Documents]) -> None:
    """Applies each group in order, with as many threads as the controller has for operations."""
    kube = KubeClient(client)

    def apply(group: Documents) -> None:
        for document in group:
            kube.apply(document)

    with ThreadPoolExecutor(WORKERS[Lane.PROGRESS]) as threads:
        list(threads.map(apply, groups))


def ready_pods(pods: WatchCache, labels: Mapping[str, str]) -> int:
    return sum(is_ready(pod) for pod in pods.select(labels))


def is_ready(pod: Mapping[str, Any]) -> bool:
    conditions = (pod.get("status") or {}).get("conditions") or ()
    return any(c["type"] == "Ready" and c["status"] == "True" for c in conditions)


def warehouse_document(name: str) -> dict[str, Any]:
    spec = {"version": "26.9", "disk": "volume", "keeper": {"replicas": 1}}
    meta = {"name": name, "namespace": NAMESPACE}
    return {"apiVersion": API_VERSION, "kind": "Warehouse", "metadata": meta, "spec": spec}


def service_document(name: str, warehouse: str, replicas: int, *, primary: bool) -> dict[str, Any]:
    spec = {
        "warehouse": warehouse,
        "role": "primary" if primary else "secondary",
        "replicas": replicas,
        "memory": {"minGib": 8, "maxGib": 8},
    }
    meta = {"name": name, "namespace": NAMESPACE}
    return {"apiVersion": API_VERSION, "kind": "Service", "metadata": meta, "spec": spec}


def edit(client: Client, service: str, spec: Mapping[str, Any]) -> int:
    """Patches the spec as a user would, and returns the new generation."""
    edited = client.patch(
        RESOURCES[SERVICE],
        service,
        {"spec": dict(spec)},
        namespace=NAMESPACE,
        patch_type=PatchType.MERGE,
    )
    return int(dict(edited)["metadata"]["generation"])
