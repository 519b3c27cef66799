"""A control plane with its real worker and a genuine API server. Pulumi and the cloud are fakes."""

import os
import signal
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from unittest.mock import MagicMock, patch

import httpx2
import pytest
from lightkube import Client

from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.errors import NoClusterError, OperationError, UnreachableError
from clickhouse_byoc.operations.cluster import SERVICE, WAREHOUSE, Cluster
from clickhouse_byoc.operations.deployments import lifecycle, removal
from clickhouse_byoc.operations.deployments.preflight import Preflight
from clickhouse_byoc.operations.deployments.service_removal import FORGET_CLUSTER, names
from clickhouse_byoc.operations.services.creation import ServiceCreation, ServiceRequest
from clickhouse_byoc.server.clusters.watched_cluster import WatchedCluster
from clickhouse_byoc.server.provisioning import new_infrastructure, steps
from clickhouse_byoc.server.provisioning.runs.queue import claim
from clickhouse_byoc.server.provisioning.worker import Worker
from tests.server.conftest import Api, delete_objects, opened
from tests.server.identity.holders import result
from tests.server.provisioning.infrastructures import PASSED
from tests.waiting import wait_for

PLACE = {"regionId": "eu-central-1", "accountId": "111111111111", "displayName": "production"}
NETWORK = {"vpcCidrRange": "10.7.0.0/16", "availabilityZoneSuffixes": ["a", "b", "c"]}
RESOURCE = {
    "urn": "urn:pulumi:a::b::kubernetes:core/v1:Namespace::c",
    "type": "kubernetes:core/v1:Namespace",
}
LOST = UnreachableError("The cluster does not respond.")


class FakeDeployment:
    """One infrastructure at a time, in the account 111111111111."""

    api: Api

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.reset()

    def reset(self) -> None:
        self.path = ""
        self.exists = self.is_lost = self.is_unguarded = False
        self.failing = ""
        """The step that the cloud refuses: `up`, `access`, `unguard` or `delete`."""
        self.before_unguard_ends = lambda: None

    def create(self) -> None:
        self.reset()
        path = f"{self.api.organization}/byocInfrastructure"
        self.path = f"{path}/{result(self.api.client.post(path, json=PLACE | NETWORK))['id']}"

    def state(self) -> str:
        return result(self.api.client.get(self.path))["state"]

    def error(self) -> str:
        return result(self.api.client.get(f"{self.path}/progress"))["run"].get("error", "")

    def work(self, failing: str = "") -> None:
        """Runs all queued runs in this process."""
        self.failing, plane = failing, self.api.plane
        handler = signal.getsignal(signal.SIGTERM)
        while lease := claim(plane.database, plane.settings.provisioning):
            with patch.dict(os.environ):
                Worker(plane.settings, lease).execute()
        signal.signal(signal.SIGTERM, handler)
        assert "Unexpected error" not in self.error()

    def objects(self) -> list[list[str]]:
        return [names(self.cluster.list(kind, NAMESPACE)) for kind in (SERVICE, WAREHOUSE)]

    def add_service(self, name: str = "shop") -> None:
        """Creates it past the control plane, as `byoc` does."""
        ServiceCreation(cluster=self.cluster).create(ServiceRequest(display_name=name))

    def wait_until_seen(self) -> None:
        def seen() -> list[list[str]]:
            clusters = self.api.plane.clusters
            state = clusters.state(clusters.infrastructures(self.api.founded.organization_id)[-1])
            return [names(list(state.all(kind))) for kind in (SERVICE, WAREHOUSE)]

        wait_for(lambda: seen() == self.objects(), within_s=30, what="the watch")

    def connect(self, *_: object) -> Cluster:
        if not self.exists:
            raise NoClusterError("The stack has no cluster.")
        return (
            MagicMock(**{f"{call}.side_effect": LOST for call in ("list", "version")})
            if self.is_lost
            else self.cluster
        )

    def step(self, name: str) -> None:
        if self.failing == name:
            raise OperationError(f"The cloud refuses the step {name}.")

    def open(self, _folder: Path, _stack: str, environment: dict[str, str]) -> MagicMock:
        def state() -> dict:
            return {"resources": [RESOURCE] if self.exists else []}

        return MagicMock(environment=environment, cluster=self.connect, state=state)

    def up(self, *_: object, **__: object) -> None:
        self.step("up")
        if self.is_lost:
            raise LOST
        self.exists = True

    def unguard(self, *_: object) -> None:
        self.step("unguard")
        self.is_unguarded = True
        self.before_unguard_ends()

    def delete(self, _operation: object, deployment: MagicMock, *_: object) -> None:
        """Pulumi's provider keeps the objects of a cluster that does not respond."""
        self.step("delete")
        if self.is_lost and deployment.environment.get(FORGET_CLUSTER) != "true":
            raise LOST
        self.exists = False

    def install(self, monkeypatch: pytest.MonkeyPatch) -> None:
        def configuration(site, _) -> dict:
            network = {"zones": [*site.network.zones], "cidr": site.network.cidr}
            return {
                "name": site.name,
                "region": site.region,
                "account": site.account,
                "network": network,
            }

        def state(watched: WatchedCluster, real=WatchedCluster.state):
            found = real(watched)
            return replace(found, problem=LOST.problem) if found and self.is_lost else found

        def cluster(watched: WatchedCluster, real=WatchedCluster.cluster) -> Cluster:
            if self.is_lost:
                raise LOST
            return real(watched)

        fakes = {
            new_infrastructure: {
                "configuration": configuration,
                "check_stack": lambda *_: Preflight(checks=(PASSED,), results=()),
            },
            steps: dict.fromkeys(("create_stack", "remove_stack", "check_account"), MagicMock()),
            lifecycle: {"open_checked": self.open, "prepare": MagicMock(), "up": self.up},
            removal: dict.fromkeys(("prepare", "use_removal_identity"), MagicMock()) | {
                "open_for_removal": lambda *given: self.step("access") or self.open(*given),
                "unguard": self.unguard,
                "delete": self.delete,
                "leftovers": lambda _: MagicMock(is_clean=True),
            },
            WatchedCluster: {"state": state, "cluster": cluster},
        }  # fmt: skip
        for owner, attributes in fakes.items():
            for name, fake in attributes.items():
                monkeypatch.setattr(owner, name, fake)

    def send(self, method: str, path: str = "", **more: object) -> httpx2.Response:
        return self.api.client.request(method, f"{self.path}{path}", **more)


@pytest.fixture
def deployment(
    tmp_path: Path, empty_database: Path, kube_client: Client, monkeypatch: pytest.MonkeyPatch
) -> Iterator[FakeDeployment]:
    fake = FakeDeployment(Cluster(kube_client))
    fake.install(monkeypatch)

    def connect(infrastructure) -> Cluster:
        if infrastructure.account_id != PLACE["accountId"] or not fake.exists:
            raise NoClusterError("The stack has no cluster.")
        return fake.cluster

    for api in opened(tmp_path, empty_database, connect):
        api.plane.workers.stop()
        fake.api = api
        yield fake
    delete_objects(kube_client)
