"""A service with the API of its pipes, on a genuine API server without a controller."""

from __future__ import annotations

import base64
from collections.abc import Iterator
from dataclasses import dataclass
from ipaddress import IPv4Network
from typing import Any

import pytest
from lightkube import Client
from lightkube.types import PatchType

from clickhouse_byoc.contract.destinations import FACT, Destination, PortRange, destinations_fact
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.contract.pipes.model import Column, Pipe
from clickhouse_byoc.operations.cluster import PIPE, SECRET, Cluster
from clickhouse_byoc.operations.pipes.discovery import Discovery
from clickhouse_byoc.operations.pipes.pipes import Pipes
from tests.deployment_facts import deployment_facts
from tests.fake_pipe_check import MODULE, fake_pipe_check
from tests.server.conftest import Api
from tests.server.identity.holders import result
from tests.server.services_client import NEW

SOURCES = Destination(
    name="sources",
    networks=(IPv4Network("192.0.2.0/24"),),
    ports=(PortRange(9092, 9096), PortRange(5432, 5432)),
)
"""Addresses for documentation. Nothing connects to them, because no controller runs."""
FOUND = Discovery(
    columns=(Column(name="id", type="Nullable(Int64)"), Column(name="note", type="String")),
    rows=({"id": 7, "note": "<b>first</b>"},),
)


@dataclass(frozen=True, kw_only=True)
class Site:
    api: Api
    cluster: Cluster
    service_id: str

    def call(self, method: str, path: str = "", body: Any = None, status: int = 200) -> Any:
        url = f"{self.api.organization}/services/{self.service_id}/clickpipes{path}"
        answer = self.api.client.request(method, url, json=body)
        assert answer.status_code == status, answer.text
        return answer.json().get("result") if status == 200 else answer.json()["error"]

    def pipes(self) -> list[Pipe]:
        return Pipes(cluster=self.cluster).all()

    def credentials(self, pipe: Pipe) -> dict[str, str]:
        data = self.cluster.get(SECRET, pipe.credentials_secret, NAMESPACE)["data"]
        return {key: base64.b64decode(value).decode() for key, value in data.items()}

    def report(self, pipe: Pipe, **status: Any) -> None:
        """As the controller does."""
        resource: Any = PIPE.resource()
        patch = {"status": {"observedGeneration": pipe.generation, **status}}
        self.cluster.client.patch(
            resource.Status, pipe.name, patch, namespace=NAMESPACE, patch_type=PatchType.MERGE
        )


@pytest.fixture
def site(cluster_api: Api, kube_client: Client) -> Iterator[Site]:
    cluster = Cluster(kube_client)
    cluster_api.add_infrastructure()
    made = result(cluster_api.client.post(f"{cluster_api.organization}/services", json=NEW))
    with deployment_facts(cluster, {FACT: destinations_fact([SOURCES])}), fake_pipe_check():
        yield Site(api=cluster_api, cluster=cluster, service_id=made["service"]["id"])


@pytest.fixture
def fake_discovery(monkeypatch: pytest.MonkeyPatch) -> None:
    """No service runs here."""
    monkeypatch.setattr(f"{MODULE}.discover", lambda *_: FOUND)
