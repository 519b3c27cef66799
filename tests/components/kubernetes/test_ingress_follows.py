"""The updater of the ingress, with its own rights, learns of services from a genuine API server."""

from __future__ import annotations

import ssl
from collections.abc import Iterator
from typing import Any

import httpx2
import pytest

from clickhouse_byoc.ingress.services import Services
from clickhouse_byoc.warehouses.manifests.service import CLOSED, FRONT
from tests.components.kubernetes.cluster import Cluster
from tests.kube_api import KubeApi
from tests.waiting import wait_for

pytestmark = pytest.mark.cluster

OURS = "/apis/byoc.clickhouse.dev/v1alpha1/namespaces/clickhouse/services"
PLAIN = "/api/v1/namespaces/clickhouse/services"
LABELS = {"byoc.clickhouse.dev/service": "visitors"}


def visitors() -> dict[str, Any]:
    return {
        "apiVersion": "byoc.clickhouse.dev/v1alpha1",
        "kind": "Service",
        "metadata": {"name": "visitors", "namespace": "clickhouse"},
        "spec": {
            "warehouse": "lake",
            "role": "primary",
            "replicas": 2,
            "memory": {"minGib": 8, "maxGib": 8},
            "allowlist": [{"cidr": "10.0.0.0/8"}],
        },
    }


def client_service(name: str, **spec: Any) -> dict[str, Any]:
    return {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"name": name, "namespace": "clickhouse", "labels": LABELS},
        "spec": {"ports": [{"port": 8123}], **spec},
    }


@pytest.fixture
def services(cluster: Cluster, kube_api: KubeApi) -> Iterator[Services]:
    token = cluster.token("byoc-ingress", "ingress")
    authority = ssl.create_default_context(cafile=kube_api.folder / "pki" / "ca.crt")
    with httpx2.Client(
        base_url=kube_api.server,
        verify=authority,
        headers={"Authorization": f"Bearer {token}"},
        trust_env=False,
    ) as http:
        following = Services(http, "clickhouse")
        following.start()
        yield following
        following.stop()


def test_a_service_is_known_while_it_exists(cluster: Cluster, services: Services) -> None:
    wait_for(lambda: services.is_synced, within_s=60, what="the first lists")
    cluster.create(OURS, visitors())
    cluster.create(PLAIN, client_service("lake-visitors"))
    cluster.create(PLAIN, client_service("lake-visitors-replicas", clusterIP="None"))
    try:
        wait_for(lambda: "lake-visitors" in services.addresses, within_s=60, what="its address")
        wait_for(lambda: "visitors" in services.routed, within_s=60, what="the service")
        assert services.routed["visitors"].admitted == ("8/0A",)
        assert "lake-visitors-replicas" not in services.addresses
    finally:
        cluster.http.delete(f"{OURS}/visitors")
        for name in ("lake-visitors", "lake-visitors-replicas"):
            cluster.http.delete(f"{PLAIN}/{name}")
    wait_for(lambda: not services.routed, within_s=60, what="the service gone")
    wait_for(lambda: not services.addresses, within_s=60, what="its address gone")


def test_a_closed_service_has_no_address(cluster: Cluster, services: Services) -> None:
    closed = client_service("lake-closed")
    closed["metadata"]["annotations"] = {FRONT: CLOSED}
    cluster.create(PLAIN, closed)
    cluster.create(PLAIN, client_service("lake-open"))
    try:
        wait_for(lambda: "lake-open" in services.addresses, within_s=60, what="the later one")
        assert "lake-closed" not in services.addresses
    finally:
        for name in ("lake-closed", "lake-open"):
            cluster.http.delete(f"{PLAIN}/{name}")
