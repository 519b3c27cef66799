"""The whole controller against a genuine API server, with pods that only claim to run."""

import asyncio
import json
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest
from lightkube import Client
from prometheus_client import CollectorRegistry

from clickhouse_byoc.clouds.aws.servers import s3_servers
from clickhouse_byoc.collector.manifests import APP
from clickhouse_byoc.contract.model import Deployment
from clickhouse_byoc.contract.names import APP_LABEL, COLLECT
from clickhouse_byoc.contract.storage import StorageReport, recorded_storage, report_document
from clickhouse_byoc.controller.__main__ import new_rid, now
from clickhouse_byoc.controller.backups.interfaces import BackupTools
from clickhouse_byoc.controller.backups.metrics import BackupMetrics
from clickhouse_byoc.controller.collection.passes import Passes
from clickhouse_byoc.controller.kubernetes.backups import KubeBackups
from clickhouse_byoc.controller.kubernetes.cached_client import CachedKube, scopes
from clickhouse_byoc.controller.kubernetes.client import SERVICE, WAREHOUSE, KubeClient
from clickhouse_byoc.controller.kubernetes.cluster import KubernetesCluster
from clickhouse_byoc.controller.operator import Operator, run_operator
from clickhouse_byoc.controller.reconcile.journal import ControllerMetrics, Journal
from clickhouse_byoc.controller.reconcile.world import World
from clickhouse_byoc.controller.work_queue import Lane
from clickhouse_byoc.scaling.time_limits import Limits
from tests.controller.memory_access import access_tools
from tests.controller.memory_backups import MemoryBackupSql, MemoryStore
from tests.controller.memory_databases import MemoryDatabases
from tests.controller.memory_keys import MemoryKeys
from tests.controller.pod_faker import PodFaker
from tests.kube_api import KubeApi
from tests.waiting import wait_for
from tests.warehouses import documents
from tests.warehouses.documents import PRIMARY, READER, changed

pytestmark = pytest.mark.cluster

QUICK = replace(Limits(), soak=timedelta(seconds=1), settle=timedelta(seconds=0.5))
LAKE = changed(changed(documents.WAREHOUSE, "spec.disk", "volume"), "spec.dataRetention", "delete")


@contextmanager
def controller(client: Client, databases: MemoryDatabases) -> Iterator[Operator]:
    """A controller in a thread, which knows only the cluster; leaving stops it wherever it is."""
    kube = CachedKube(client, scopes("clickhouse"), now)
    operator = Operator(world_of(kube, databases), workers=dict.fromkeys(Lane, 2))
    loop, stop = asyncio.new_event_loop(), asyncio.Event()

    async def run() -> None:
        async with run_operator(operator, kube):
            await stop.wait()

    thread = threading.Thread(target=lambda: loop.run_until_complete(run()))
    thread.start()
    try:
        yield operator
    finally:
        loop.call_soon_threadsafe(stop.set)
        thread.join(20)
        loop.close()


def world_of(kube: CachedKube, databases: MemoryDatabases) -> World:
    cluster = KubernetesCluster(
        kube, clock=now, server_cloud=lambda region: s3_servers(region, f"https://s3.{region}")
    )
    return World(
        cluster=cluster,
        databases=databases,
        journal=Journal(cluster=cluster, metrics=ControllerMetrics(CollectorRegistry())),
        clock=now,
        new_id=new_rid,
        limits=QUICK,
        data_keys=MemoryKeys(),
        access=access_tools(kube, now),
        backups=BackupTools(
            objects=KubeBackups(kube, clock=now),
            sql=MemoryBackupSql(MemoryStore()),
            store=MemoryStore(),
            metrics=BackupMetrics(CollectorRegistry()),
        ),
    )


@pytest.fixture
def faker(kube_client: Client, kube_api: KubeApi) -> Iterator[PodFaker]:
    with PodFaker(kube_client, kube_api.block) as faker:
        yield faker


def status(kube: KubeClient, name: str) -> dict[str, Any]:
    return (kube.find(SERVICE, "clickhouse", name) or {}).get("status") or {}


def is_running(kube: KubeClient, name: str) -> bool:
    found = kube.find(SERVICE, "clickhouse", name)
    seen = (found or {}).get("status") or {}
    current = found and seen.get("observedGeneration") == found["metadata"]["generation"]
    return bool(current and seen.get("phase") == "Running")


def test_a_warehouse_is_born_resized_and_removed(
    kube: KubeClient, kube_client: Client, faker: PodFaker
) -> None:
    databases = MemoryDatabases()
    for document in (LAKE, PRIMARY, READER):
        kube.create(document)
    with controller(kube_client, databases):
        both = ("main", "reader")
        wait_for(
            lambda: all(is_running(kube, name) for name in both), within_s=60, what="both running"
        )
        old = {replica["rid"] for replica in status(kube, "main")["replicas"]}
        kube.patch(SERVICE, "clickhouse", "main", {"spec": {"replicas": 3, "memory": {"gib": 16}}})
        wait_for(lambda: status(kube, "main").get("phase") == "Scaling", within_s=60, what="begun")
    # A controller that died in the middle; the next one knows only the cluster.
    with controller(kube_client, databases):
        wait_for(lambda: is_running(kube, "main"), within_s=60, what="resized")
        new = {replica["rid"] for replica in status(kube, "main")["replicas"]}
        assert len(new) == 3
        assert not new & old
        for kind, name in ((WAREHOUSE, "lake"), (SERVICE, "main"), (SERVICE, "reader")):
            kube.delete(kind, "clickhouse", name)
        wait_for(
            lambda: kube.find(WAREHOUSE, "clickhouse", "lake") is None,
            within_s=60,
            what="warehouse removed",
        )
    assert kube.list(SERVICE, "clickhouse", {}) == []
    wait_for(lambda: leftovers(kube) == [], within_s=60, what="nothing of it is left")


def test_a_pass_of_the_collector_leaves_a_report_and_no_pods(
    kube: KubeClient, kube_client: Client, faker: PodFaker, monkeypatch: pytest.MonkeyPatch
) -> None:
    deployment = Deployment(data_bucket="data", collector_service_account="default")
    monkeypatch.setattr(KubernetesCluster, "deployment", lambda _: deployment)
    report = StorageReport(measured_at=now().replace(microsecond=0), stored_bytes=2**44)
    ended = {"terminated": {"exitCode": 0, "message": json.dumps(report_document(report))}}
    container = {"name": "collector", "image": "", "imageID": "", "ready": False, "restartCount": 0}
    success = {"phase": "Succeeded", "containerStatuses": [container | {"state": ended}]}
    kube.create(changed(LAKE, "spec.disk", "objectStorage"))
    kube.create(PRIMARY)
    tasks: dict[str, str] = {}
    with controller(kube_client, MemoryDatabases()) as operator:
        wait_for(lambda: is_running(kube, "main"), within_s=60, what="running")
        kube.patch(WAREHOUSE, "clickhouse", "lake", {"metadata": {"annotations": {COLLECT: "1"}}})
        cluster = operator.world.cluster
        passes = Passes(kube=cluster.kube, cluster=cluster, namespace="clickhouse", clock=now)

        def has_ended() -> bool:
            passes.tick()
            pods = kube.list("Pod", "clickhouse", {APP_LABEL: APP})
            for pod in (each for each in pods if each["status"]["phase"] == "Running"):
                tasks[pod["metadata"]["name"]] = pod["spec"]["containers"][0]["args"][5]
                kube.patch_status("Pod", "clickhouse", pod["metadata"]["name"], success)
            recorded = recorded_storage(kube.find(WAREHOUSE, "clickhouse", "lake") or {})
            return not pods and (recorded.report, recorded.current) == (report, None)

        wait_for(has_ended, within_s=60, what="the pass has ended")
        assert list(tasks.values()) == ["list", "list", "sweep"]
        for kind, name in ((WAREHOUSE, "lake"), (SERVICE, "main")):
            kube.delete(kind, "clickhouse", name)
        wait_for(lambda: not kube.find(WAREHOUSE, "clickhouse", "lake"), within_s=60, what="gone")
    wait_for(lambda: leftovers(kube) == [], within_s=60, what="nothing of it is left")


def leftovers(kube: KubeClient) -> list[str]:
    kinds = ("StatefulSet", "Pod", "PersistentVolumeClaim", "Secret", "Service", "ConfigMap")
    return [
        f"{kind}/{document['metadata']['name']}"
        for kind in kinds
        for document in kube.list(kind, "clickhouse", {})
        if document["metadata"]["name"].startswith("lake")
    ]
