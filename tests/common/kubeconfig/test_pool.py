"""Threads that share a client never share a connection."""

import gc
import weakref

import httpx
import pytest
from lightkube import KubeConfig

from clickhouse_byoc.common.kubeconfig.lightkube_clients import access_of, client_of_pod
from clickhouse_byoc.common.kubeconfig.pool import MAX_IDLE, Pool
from clickhouse_byoc.common.kubeconfig.transport import http_client


class FakeTransport(httpx.BaseTransport):
    is_closed = False

    def handle_request(self, request):
        if request.url.path == "/refused":
            raise httpx.ConnectError("refused")
        return httpx.Response(200, stream=httpx.ByteStream(b"{}"), extensions={"by": self})

    def close(self):
        self.is_closed = True


@pytest.fixture
def client():
    return httpx.Client(base_url="http://api.test", transport=Pool(FakeTransport))


def begin(client):
    return client.send(client.build_request("GET", "/"), stream=True)


def test_a_connection_is_used_again_only_after_its_response_is_closed(client):
    first, second = begin(client), begin(client)
    assert first.extensions["by"] is not second.extensions["by"]
    first.close()
    first.close()
    with pytest.raises(httpx.ConnectError):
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


def test_the_watches_of_a_pod_follow_the_rotation_of_its_token(site, tmp_path, monkeypatch):
    host, _, port = site.url.removeprefix("https://").partition(":")
    monkeypatch.setenv("KUBERNETES_SERVICE_HOST", host)
    monkeypatch.setenv("KUBERNETES_SERVICE_PORT", port)
    (tmp_path / "ca.crt").write_bytes((site.folder / "ca.crt").read_bytes())
    (tmp_path / "namespace").write_text("mine")
    (tmp_path / "token").write_text("rejected")
    monkeypatch.setattr(KubeConfig, "from_env", lambda: KubeConfig.from_service_account(tmp_path))
    with http_client(access_of(client_of_pod().config)) as watches:
        assert watches.get("/").status_code == 401
        (tmp_path / "token").write_text("new")
        assert watches.get("/").json()["identity"] == "Bearer new"
