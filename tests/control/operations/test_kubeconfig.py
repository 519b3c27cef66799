"""Every kind of kubeconfig reaches an API server with the right identity, or says what is wrong."""

from __future__ import annotations

import base64
import json
import ssl
import sys
import traceback
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread
from typing import Any

import pytest
from lightkube import Client, KubeConfig

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.errors import OperationError, UnreachableError
from clickhouse_byoc.local.pki import Authority, Identity, write_pair
from clickhouse_byoc.operations.cluster import POD, Cluster
from clickhouse_byoc.operations.kube_auth import program
from clickhouse_byoc.operations.kubeconfig import cluster_from_text, cluster_in

EXEC = "client.authentication.k8s.io/v1"
TRUSTED = {"certificate-authority": "ca.crt"}
DAMAGED = b"-----BEGIN CERTIFICATE-----\nbm90IG9uZQ==\n-----END CERTIFICATE-----\n"


class FakeApiServer(BaseHTTPRequestHandler):
    """Answers with what it has received."""

    def do_GET(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        subject = (self.request.getpeercert() or {}).get("subject", ())
        received = {
            "path": self.path,
            "identity": self.headers["Authorization"] or dict(sum(subject, ())).get("commonName"),
            "as": self.headers.get_all("Impersonate-User", [])
            + self.headers.get_all("Impersonate-Group", []),
        }
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps(received).encode())

    do_PATCH = do_GET  # noqa: N815 - a name of the base class

    def log_message(self, *_: object) -> None:
        pass


@pytest.fixture(scope="module")
def file(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Where the kubeconfig would be, beside the certificates."""
    folder, authority = tmp_path_factory.mktemp("kube"), Authority.create()
    (folder / "ca.crt").write_text(authority.certificate_pem)
    write_pair(folder, "server", *authority.issue_server("api", ["127.0.0.1"]))
    write_pair(folder, "ada", *authority.issue_client(Identity(file="ada", user="ada")))
    return folder / "config"


@pytest.fixture(scope="module")
def url(file: Path) -> Iterator[str]:
    tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=file.with_name("ca.crt"))
    tls.load_cert_chain(file.with_name("server.crt"), file.with_name("server.key"))
    tls.verify_mode = ssl.CERT_OPTIONAL
    with ThreadingHTTPServer(("127.0.0.1", 0), FakeApiServer) as server:
        server.socket = tls.wrap_socket(server.socket, server_side=True)
        Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield f"https://127.0.0.1:{server.server_port}"
        server.shutdown()


def kubeconfig(url: str, user: Document, cluster: Document = TRUSTED) -> Document:
    return {
        "clusters": [{"name": "c", "cluster": {"server": url, **cluster}}],
        "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u", "namespace": "mine"}}],
        "users": [{"name": "u", "user": user}],
        "current-context": "c",
    }


def command(script: str) -> Document:
    return {"exec": {"apiVersion": EXEC, "command": "sh", "args": ["-c", script]}}


def encoded(content: bytes) -> str:
    return base64.b64encode(content).decode()


USERS = {
    "token": ({"token": "t"}, "Bearer t"),
    "command": (command("""echo '{"status": {"token": "made"}}'"""), "Bearer made"),
    "password": ({"username": "a", "password": "b"}, f"Basic {encoded(b'a:b')}"),
    "certificate": ({"client-certificate": "ada.crt", "client-key": "ada.key"}, "ada"),
    "nobody": ({}, None),
}


@pytest.mark.parametrize(("user", "identity"), USERS.values(), ids=USERS.keys())
def test_every_client_has_the_users_identity(
    url: str, file: Path, user: Document, identity: str | None
) -> None:
    document = kubeconfig(url, user)
    for cluster in (
        cluster_in(document, file),
        Cluster(Client(config=KubeConfig.from_dict(document, fname=file))),
    ):
        expected = {"path": "/api/v1/namespaces/mine/pods/p", "identity": identity, "as": []}
        assert cluster.get(POD, "p") == expected
        assert cluster.http().get("/").json()["identity"] == identity


def test_certificates_may_be_in_the_kubeconfig(url: str, file: Path) -> None:
    ca, certificate, key = (
        encoded(file.with_name(name).read_bytes()) for name in ("ca.crt", "ada.crt", "ada.key")
    )
    user = {"client-certificate-data": certificate, "client-key-data": key}
    cluster = cluster_in(kubeconfig(url, user, {"certificate-authority-data": ca}), None)
    assert cluster.get(POD, "p")["identity"] == "ada"
    assert cluster.address() == cluster_in(kubeconfig(url, {}), file).address()


def test_a_token_may_be_in_a_file(url: str, file: Path, tmp_path: Path) -> None:
    (tmp_path / "token").write_text("mounted\n")
    cluster = cluster_in(kubeconfig(url, {"tokenFile": str(tmp_path / "token")}), file)
    assert cluster.get(POD, "p")["identity"] == "Bearer mounted"


def test_the_server_is_verified_unless_the_kubeconfig_says_otherwise(url: str, file: Path) -> None:
    other = {"certificate-authority-data": encoded(Authority.create().certificate_pem.encode())}
    other_name = url.replace("127.0.0.1", "localhost")
    for server, cluster in ((url, {}), (url, other), (other_name, TRUSTED)):
        with pytest.raises(UnreachableError, match="CERTIFICATE_VERIFY_FAILED"):
            cluster_in(kubeconfig(server, {}, cluster), file).get(POD, "p")
    assert cluster_in(kubeconfig(url, {}, {"insecure-skip-tls-verify": True}), file).get(POD, "p")


def test_impersonation_holds_for_every_client_of_that_cluster_only(url: str, file: Path) -> None:
    own = cluster_in(kubeconfig(url, {"token": "t"}), file)
    other = own.acting_as("ada", ["one", "two"])
    typed: Any = other.client.get(POD.resource(), "p")
    for received in (other.get(POD, "p"), other.http().get("/").json(), typed):
        assert (received["identity"], received["as"]) == ("Bearer t", ["ada", "one", "two"])
    assert other.acting_as("bob").get(POD, "p")["as"] == ["bob"]
    assert own.get(POD, "p")["as"] == []


def test_a_given_client_keeps_its_dry_run(url: str, file: Path) -> None:
    config = KubeConfig.from_dict(kubeconfig(url, {"token": "t"}), fname=file)
    received = Cluster(Client(config=config, dry_run=True)).patch(POD, "p", "n", {})
    assert received["path"] == "/api/v1/namespaces/n/pods/p?fieldManager=byoc&dryRun=All"


def test_tokens_come_from_this_very_program() -> None:
    assert program("byoc") == str(Path(sys.executable).with_name("byoc"))
    assert program("aws") == "aws"


FAULTS = {
    "damaged certificate": ({}, {"certificate-authority-data": encoded(DAMAGED)}, "invalid certif"),
    "not base64": ({}, {"certificate-authority-data": "abc"}, "invalid certificate"),
    "missing certificate": ({}, {"certificate-authority": "gone"}, "authority gone: No such file"),
    "missing token": ({"tokenFile": "gone"}, TRUSTED, "tokenFile gone: No such file"),
    "missing command": ({"exec": {"command": "./gone"}}, TRUSTED, "gone did not start"),
    "no command": ({"exec": {"args": []}}, TRUSTED, "is incomplete"),
    "failing command": (command("echo expired >&2; exit 3"), TRUSTED, "sh returned 3: expired"),
    "other output": (command("echo s3cret"), TRUSTED, r"sh printed no status\.token\.$"),
    "removed from kubectl": ({"auth-provider": {"name": "gcp"}}, TRUSTED, "auth-provider is not"),
}


@pytest.mark.parametrize(("user", "cluster", "message"), FAULTS.values(), ids=FAULTS.keys())
def test_a_fault_is_an_error_of_the_operation(
    url: str, file: Path, user: Document, cluster: Document, message: str
) -> None:
    with pytest.raises(OperationError, match=message):
        cluster_in(kubeconfig(url, user, cluster), file).get(POD, "p")


@pytest.mark.parametrize(
    ("name", "message"), [("x", "'x' not found"), (None, "No current context")]
)
def test_the_current_context_must_exist(url: str, name: str | None, message: str) -> None:
    with pytest.raises(OperationError, match=message):
        cluster_in(kubeconfig(url, {}) | {"current-context": name}, None)


def test_invalid_yaml_is_reported_without_its_content() -> None:
    with pytest.raises(OperationError, match="not a valid kubeconfig") as raised:
        cluster_from_text("token: [s3cret", "acme")
    assert "s3cret" not in "".join(traceback.format_exception(raised.value, limit=0))
