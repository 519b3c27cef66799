"""A role that may not list nodes gets a result that says less, not an error."""

from types import SimpleNamespace

import httpx2

from clickhouse_byoc.operations.bill import read_use
from clickhouse_byoc.operations.cluster import Cluster
from clickhouse_byoc.operations.kube_client import Connection
from clickhouse_byoc.operations.services.changes import Memory
from clickhouse_byoc.operations.services.room import warning_about_room


def cluster_that_hides_nodes() -> Cluster:
    def answer(request: httpx2.Request) -> httpx2.Response:
        if request.url.path == "/api/v1/nodes":
            return httpx2.Response(403, json={"message": "nodes is forbidden"})
        return httpx2.Response(200, json={"items": []})

    http = httpx2.Client(base_url="https://api.test", transport=httpx2.MockTransport(answer))
    access = SimpleNamespace(context=SimpleNamespace(namespace="clickhouse"))
    return Cluster(Connection(access=access, requests=http))


def test_only_the_warning_about_room_is_missing() -> None:
    assert warning_about_room(cluster_that_hides_nodes(), Memory(now=16)) == ""


def test_the_bill_says_that_the_nodes_are_not_counted() -> None:
    notes: list[str] = []
    read_use(cluster_that_hides_nodes(), "clickhouse", {}, {}, notes)
    assert notes == ["You may not list nodes, so they are not counted."]
