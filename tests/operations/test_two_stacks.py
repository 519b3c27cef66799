"""One process works on several deployments at a time."""

from __future__ import annotations

import os
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
import yaml

from clickhouse_byoc.operations.cluster import SERVICE
from clickhouse_byoc.operations.kubeconfig import cluster_in
from clickhouse_byoc.operations.services.changes import Memory
from clickhouse_byoc.operations.services.services import Services
from tests.cli.play import play_on
from tests.kube_api import KubeApi, started_kube_api

pytestmark = pytest.mark.cluster

PRIMARY = {
    "warehouse": "main",
    "role": "primary",
    "replicas": 2,
    "memory": {"minGib": 8, "maxGib": 8},
}


@pytest.fixture
def other_api(tmp_path: Path, worker_id: str) -> Iterator[KubeApi]:
    with started_kube_api(tmp_path, worker_id) as api:
        yield api


def services_on(api: KubeApi) -> Services:
    play_on(api).make(SERVICE, "primary", PRIMARY)
    document = yaml.safe_load(api.kubeconfig.read_text())
    return Services(cluster=cluster_in(document, api.kubeconfig))


def test_services_of_two_deployments_are_resized_together(
    kube_api: KubeApi,
    other_api: KubeApi,
    capfd: pytest.CaptureFixture[str],
) -> None:
    environment = dict(os.environ)
    deployments = [services_on(kube_api), services_on(other_api)]
    capfd.readouterr()
    with ThreadPoolExecutor(2) as threads:
        changes = [
            threads.submit(each.scale, "primary", replicas, Memory(now=16))
            for each, replicas in zip(deployments, (3, 4), strict=True)
        ]
        for change in changes:
            change.result()
    found = [each.get("primary") for each in deployments]
    assert [(view.wanted_replicas, view.memory_gib) for view in found] == [
        (3, (16, 16)),
        (4, (16, 16)),
    ]
    assert dict(os.environ) == environment
    assert capfd.readouterr() == ("", "")
    deployments[0].delete("primary")
