"""Every client takes the path to the API server that the kubeconfig describes."""

from __future__ import annotations

import asyncio
import base64
import json
from collections.abc import Callable
from pathlib import Path

import pytest
from lightkube import Client, KubeConfig

from clickhouse_byoc.common.kubeconfig import open_http
from clickhouse_byoc.common.kubeconfig.access import proxy_url
from clickhouse_byoc.common.kubeconfig.context import Context
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.errors import OperationError, UnreachableError
from clickhouse_byoc.local.kubelet.cluster import client as kubelet
from clickhouse_byoc.local.pki import Authority
from clickhouse_byoc.local.plugins.kubernetes import client as plugin
from clickhouse_byoc.local.plugins.kubernetes.kubeconfig import parse_kubeconfig
from clickhouse_byoc.operations.cluster import POD, Cluster
from clickhouse_byoc.operations.kubeconfig import cluster_in
from clickhouse_byoc.operations.sql.tunnel import PodPort, client_through
from tests.cli.forwarding_api import forwarding_api
from tests.common.kubeconfig.servers import (
    OTHER_NAME,
    Site,
    echo_server,
    running_proxy,
    server_tls,
    serving,
)

PATH = "/api/v1/namespaces/mine/pods/p"
SCHEMES = ("http", "https", "socks5")


def get_as_kubelet(document: Document, folder: Path) -> Document:
    (folder / "config").write_text(json.dumps(document))

    async def get() -> Document:
        async with kubelet.Client(folder / "config") as client:
            return await client.get(PATH)

    return asyncio.run(get())


CLIENTS: dict[str, Callable[[Document, Path], Document]] = {
    "open_http": lambda document, _: open_http(document, {}).get(PATH).json(),
    "operations": lambda document, _: cluster_in(document, None).get(POD, "p"),
    "lightkube": lambda document, _: cluster_in(document, None).client.get(POD.resource(), "p"),
    "plugin": lambda document, _: plugin.Client(parse_kubeconfig(json.dumps(document))).get(PATH),
    "kubelet": get_as_kubelet,
}
ROUTES = [
    (client, scheme)
    for client in CLIENTS
    for scheme in SCHEMES
    if client != "kubelet" or scheme == "http"  # the local cloud writes its kubeconfig
]


@pytest.mark.parametrize(("client", "scheme"), ROUTES)
def test_proxy_server_name_path_and_user_apply_together(
    site: Site, tmp_path: Path, client: str, scheme: str
) -> None:
    server = site.url_with_other_name
    with running_proxy(scheme, server, site.folder) as (proxy, requests):
        document = site.kubeconfig(
            {"token": "s3cret", "as": "ada"},
            server=f"{server}/k8s/clusters/c-1/",
            proxy_url=proxy,
            tls_server_name=OTHER_NAME,
        )
        received = CLIENTS[client](document, tmp_path)
    path = f"/k8s/clusters/c-1{PATH}"
    assert (received["path"], received["identity"]) == (path, "Bearer s3cret")
    assert received["as"] == ["user=ada"]
    [request] = requests
    assert request.startswith(f"CONNECT {server.removeprefix('https://')}")
    assert "s3cret" not in request


@pytest.mark.parametrize("scheme", SCHEMES)
def test_a_port_forward_goes_through_the_proxy(site: Site, scheme: str) -> None:
    with (
        serving(echo_server(), None) as port,
        forwarding_api({"p": "127.0.0.1"}, server_tls(site.folder, "other")) as api,
        running_proxy(scheme, api.url, site.folder) as (proxy, requests),
    ):
        server = f"{api.url}/prefix"
        document = site.kubeconfig(server=server, proxy_url=proxy, tls_server_name=OTHER_NAME)
        end = PodPort(namespace="mine", pod="p", port=port)
        with client_through(cluster_in(document, None).http, end) as client:
            assert client.patch("http://p/", content="x" * 200_000).json()["body"] == "x" * 200_000
    assert api.asked == [f"/prefix{PATH}/portforward"]
    assert len(requests) == 1


def test_a_proxy_gets_its_password_and_a_grantee_does_not(site: Site) -> None:
    with running_proxy("http", site.url, site.folder) as (proxy, requests):
        cluster = cluster_in(site.kubeconfig(proxy_url=proxy.replace("//", "//a:b@")), None)
        cluster.get(POD, "p")
    assert f"Proxy-Authorization: Basic {base64.b64encode(b'a:b').decode()}" in requests[0]
    assert cluster.address().keys() == {"server", "certificate-authority-data"}


PROXY = {"HTTPS_PROXY": "proxy:3128"}
PROXIED = {
    "variable": ("https://api.example", PROXY, True),
    "lower case": ("https://api.example", {"https_proxy": "http://proxy:3128"}, True),
    "other scheme": ("https://api.example", {"HTTP_PROXY": "proxy:3128"}, False),
    "loopback": ("https://127.3.0.1:6443", PROXY, False),
    "localhost": ("https://localhost:6443", PROXY, False),
    "all exempt": ("https://api.example", PROXY | {"NO_PROXY": "*"}, False),
    "domain": ("https://api.example", PROXY | {"NO_PROXY": "a, Example"}, False),
    "part of a label": ("https://api.example", PROXY | {"NO_PROXY": "ample"}, True),
    "subdomain": ("https://api.example", PROXY | {"no_proxy": ".example"}, False),
    "only subdomains": ("https://api.example", PROXY | {"NO_PROXY": ".api.example"}, True),
    "port": ("https://api.example", PROXY | {"NO_PROXY": "api.example:443"}, False),
    "other port": ("https://api.example", PROXY | {"NO_PROXY": "api.example:80"}, True),
    "block": ("https://10.1.2.3", PROXY | {"NO_PROXY": "10.0.0.0/8"}, False),
    "other block": ("https://10.1.2.3", PROXY | {"NO_PROXY": "10.0.0.0/16"}, True),
}


@pytest.mark.parametrize(("server", "environment", "proxied"), PROXIED.values(), ids=PROXIED.keys())
def test_the_environment_names_the_proxy_as_for_go(
    server: str, environment: dict[str, str], proxied: bool
) -> None:
    expected = "http://proxy:3128" if proxied else None
    assert proxy_url(Context(cluster={"server": server}), environment) == expected
    own = Context(cluster={"server": server, "proxy-url": "socks5://own"})
    assert proxy_url(own, environment) == "socks5://own"


def test_the_server_is_verified_unless_the_kubeconfig_says_otherwise(site: Site) -> None:
    other = base64.b64encode(Authority.create().certificate_pem.encode()).decode()
    for cluster in (
        {"certificate_authority": None},
        {"certificate_authority_data": other},
        {"server": site.url_with_other_name},
        {"tls_server_name": OTHER_NAME},
    ):
        with pytest.raises(UnreachableError, match="CERTIFICATE_VERIFY_FAILED"):
            cluster_in(site.kubeconfig(**cluster), None).get(POD, "p")
    insecure = site.kubeconfig(certificate_authority=None, insecure_skip_tls_verify=True)
    assert cluster_in(insecure, None).get(POD, "p")


def test_without_an_authority_those_of_the_system_count(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("SSL_CERT_FILE", str(site.folder / "ca.crt"))
    assert open_http(site.kubeconfig(certificate_authority=None), {}).get("/").is_success


DAMAGED = b"-----BEGIN CERTIFICATE-----\nbm90IG9uZQ==\n-----END CERTIFICATE-----\n"
FAULTS = {
    "damaged": ({"certificate_authority_data": base64.b64encode(DAMAGED)}, "invalid certificate"),
    "not base64": ({"certificate_authority_data": "abc"}, "data is not valid base64"),
    "missing file": ({"certificate_authority": "/gone"}, "authority /gone: No such file"),
    "no folder": ({"certificate_authority": "ca.crt"}, "there is no folder"),
    "proxy": ({"proxy_url": "ftp://a:s3cret@proxy"}, "must start with http://, https:// or"),
    "port": ({"server": "https://127.0.0.1:x"}, "not a valid URL"),
}


@pytest.mark.parametrize(("cluster", "message"), FAULTS.values(), ids=FAULTS.keys())
def test_a_fault_is_an_error_of_the_operation(site: Site, cluster: Document, message: str) -> None:
    with pytest.raises(OperationError, match=message):
        cluster_in(site.kubeconfig(**cluster), None).get(POD, "p")


def test_a_client_of_lightkube_lends_its_kubeconfig(site: Site) -> None:
    document = site.kubeconfig({"client-certificate": "ada.crt", "client-key": "ada.key"})
    cluster = Cluster(Client(config=KubeConfig.from_dict(document, fname=site.folder / "config")))
    assert cluster.get(POD, "p") == {"path": PATH, "identity": "ada", "as": []}
    received = cluster.dry_run().patch(POD, "p", "mine", {})
    assert received["path"] == f"{PATH}?fieldManager=byoc&dryRun=All"
