"""The running queries of a service are read from each of its replicas."""

from base64 import b64encode
from types import SimpleNamespace

import httpx2
import pytest

from clickhouse_byoc.contract.credentials import OPERATOR_USER, PASSWORD_KEYS
from clickhouse_byoc.contract.names import REPLICA_LABEL
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.cluster import Cluster
from clickhouse_byoc.operations.kube_client import Connection
from clickhouse_byoc.operations.services.query_runs import QueryRuns
from clickhouse_byoc.operations.sql import operator

VIEW = SimpleNamespace(name="main", warehouse="lake", namespace="clickhouse", ready_replicas=2)


def pod(rid, ready):
    conditions = [{"type": "Ready", "status": ready}]
    return {
        "metadata": {"name": f"main-{rid}", "labels": {REPLICA_LABEL: rid}},
        "status": {"phase": "Running", "podIP": "127.0.0.1", "conditions": conditions},
    }


OBJECTS = {
    "pods": {"items": [pod("a", "True"), pod("b", "True"), pod("c", "False")]},
    "lake": {"status": {"credentialsSecret": "secret"}},
    "secret": {"data": {PASSWORD_KEYS[OPERATOR_USER]: b64encode(b"password").decode()}},
}


def query_runs(objects, reads):
    def answer(request):
        reads.append(name := request.url.path.rpartition("/")[2])
        return httpx2.Response(200, json=objects[name]) if name in objects else httpx2.Response(403)

    http = httpx2.Client(base_url="https://api.test", transport=httpx2.MockTransport(answer))
    return QueryRuns(cluster=Cluster(Connection(access=None, requests=http)), view=VIEW)


def test_the_cluster_is_read_once_for_all_replicas(monkeypatch):
    idle = httpx2.MockTransport(lambda _: httpx2.Response(200))
    monkeypatch.setattr(operator, "client_for", lambda *_: httpx2.Client(transport=idle))
    reads = []
    assert query_runs(OBJECTS, reads).running().silent_replicas == ("c",)
    assert reads == ["pods", "lake", "secret"]


def test_a_password_that_cannot_be_read_is_not_blamed_on_the_replicas():
    readable = {name: each for name, each in OBJECTS.items() if name != "secret"}
    with pytest.raises(OperationError, match="Cannot read Secret"):
        query_runs(readable, []).running()
