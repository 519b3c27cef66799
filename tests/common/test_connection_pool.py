"""Threads that share a client never share a connection."""

import gc
import weakref
from types import SimpleNamespace

import httpcore2
import httpx2
import pytest

from clickhouse_byoc.clouds.azure.identity import Credential
from clickhouse_byoc.clouds.azure.rest import Api
from clickhouse_byoc.common.connection_pool import MAX_IDLE, Pool, shared_client
from clickhouse_byoc.common.prometheus import Prometheus
from clickhouse_byoc.infra.azure.arm import client_of
from clickhouse_byoc.operations.metrics import connect_pod
from tests.common.kubeconfig.servers import echo_server, serving


class FakeTransport(httpx2.BaseTransport):
    is_closed = False

    def handle_request(self, request):
        if request.url.path == "/refused":
            raise httpx2.ConnectError("refused")
        return httpx2.Response(200, stream=httpx2.ByteStream(b"{}"), extensions={"by": self})

    def close(self):
        self.is_closed = True


@pytest.fixture
def client():
    return httpx2.Client(base_url="http://api.test", transport=Pool(FakeTransport))


def begin(client):
    return client.send(client.build_request("GET", "/"), stream=True)


def test_a_connection_is_used_again_only_after_its_response_is_closed(client):
    first, second = begin(client), begin(client)
    assert first.extensions["by"] is not second.extensions["by"]
    first.close()
    first.close()
    with pytest.raises(httpx2.ConnectError):
        client.get("/refused")
    assert client.get("/").extensions["by"] is first.extensions["by"]
    third, fourth = begin(client), begin(client)
    assert third.extensions["by"] is not fourth.extensions["by"]


def test_only_surplus_connections_are_closed_until_the_client_is(client):
    watch, *burst = (begin(client) for _ in range(MAX_IDLE + 4))
    for response in burst:
        response.close()
    used = [response.extensions["by"] for response in (watch, *burst)]
    assert [each.is_closed for each in used] == [False] * (MAX_IDLE + 1) + [True] * 3
    client.close()
    assert all(each.is_closed for each in used)


def test_a_response_that_nobody_closes_leaves_nothing_behind(client):
    transport = weakref.ref(begin(client).extensions["by"])
    gc.collect()
    assert transport() is None


def prometheus_in_pod(address):
    pod = {"metadata": {"name": "prometheus-0"}, "status": {"podIP": address}}
    return connect_pod(SimpleNamespace(http=None), pod, 9090).client


SHARED = {
    "Prometheus": lambda: Prometheus("http://prometheus.test").client,
    "Prometheus on this machine": lambda: prometheus_in_pod("127.0.0.1"),
    "Prometheus through the API server": lambda: prometheus_in_pod("192.0.2.1"),
    "Azure's data services": lambda: Api(token=str, environment={}).http,
    "Azure Resource Manager": lambda: (
        client_of("https://arm.test", Credential("", environment={})).http
    ),
}


@pytest.mark.parametrize("new_client", SHARED.values(), ids=SHARED.keys())
def test_open_requests_never_share_a_pool_of_httpcore(new_client, monkeypatch):
    def answer(pool, _):
        return httpcore2.Response(200, content=b"{}", extensions={"by": pool})

    monkeypatch.setattr(httpcore2.ConnectionPool, "handle_request", answer)
    with new_client() as client:
        request = client.build_request("GET", "http://127.0.0.1/")
        first, second = (client.send(request, stream=True) for _ in range(2))
        assert first.extensions["by"] is not second.extensions["by"]
        first.close()
        assert client.send(request).extensions["by"] is first.extensions["by"]


def test_a_shared_client_uses_the_proxy_of_the_environment(monkeypatch):
    with serving(echo_server(), None) as proxy, serving(echo_server(), None) as port:
        monkeypatch.setenv("http_proxy", f"http://127.0.0.1:{proxy}")
        monkeypatch.setenv("no_proxy", "")
        url = f"http://127.0.0.1:{port}/a"
        for trust_env, path in ((True, url), (False, "/a")):
            with shared_client(timeout=httpx2.Timeout(30), trust_env=trust_env) as client:
                assert client.get(url).json()["path"] == path
