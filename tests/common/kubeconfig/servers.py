"""An API server that answers with what it has received, and proxies that lead only to it."""

from __future__ import annotations

import json
import select
import socket
import ssl
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from socketserver import StreamRequestHandler, ThreadingTCPServer
from threading import Thread

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.local.pki import Authority, Identity, write_pair

OTHER_NAME = "api.cluster.test"
REJECTED = "Bearer rejected"


@dataclass(frozen=True, kw_only=True)
class Site:
    folder: Path
    """It has ca.crt, and the pairs of the users ada and bob."""
    url: str
    url_with_other_name: str
    """The certificate of this server has only OTHER_NAME."""

    def kubeconfig(self, user: Document | None = None, **cluster: object) -> Document:
        section = {"server": self.url, "certificate-authority": str(self.folder / "ca.crt")}
        section |= {name.replace("_", "-"): value for name, value in cluster.items()}
        context = {"cluster": "c", "user": "u", "namespace": "mine"}
        return {
            "clusters": [{"name": "c", "cluster": section}],
            "contexts": [{"name": "c", "context": context}],
            "users": [{"name": "u", "user": user or {}}],
            "current-context": "c",
        }


class EchoHandler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        peer = self.request.getpeercert() if isinstance(self.request, ssl.SSLSocket) else None
        subject = dict(sum((peer or {}).get("subject", ()), ()))
        received = {
            "path": self.path,
            "identity": self.headers["Authorization"] or subject.get("commonName"),
            "as": [
                f"{name.lower().removeprefix('impersonate-')}={value}"
                for name, value in self.headers.items()
                if name.lower().startswith("impersonate-")
            ],
        } | ({"body": body.decode()} if body else {})
        self.send_response(401 if self.headers["Authorization"] == REJECTED else 200)
        content = json.dumps(received).encode()
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    do_PATCH = do_GET  # noqa: N815 - a name of the base class

    def log_message(self, *_: object) -> None:
        pass


def server_tls(folder: Path, name: str) -> ssl.SSLContext:
    tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=folder / "ca.crt")
    tls.load_cert_chain(folder / f"{name}.crt", folder / f"{name}.key")
    tls.verify_mode = ssl.CERT_OPTIONAL
    return tls


@contextmanager
def serving(server: ThreadingTCPServer, tls: ssl.SSLContext | None) -> Iterator[int]:
    server.daemon_threads = True
    with server:
        if tls:
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield server.server_address[1]
        finally:
            server.shutdown()


def echo_server() -> ThreadingHTTPServer:
    return ThreadingHTTPServer(("127.0.0.1", 0), EchoHandler)


@contextmanager
def running_site(folder: Path) -> Iterator[Site]:
    authority = Authority.create()
    (folder / "ca.crt").write_text(authority.certificate_pem)
    write_pair(folder, "server", *authority.issue_server("api", ["127.0.0.1"]))
    write_pair(folder, "other", *authority.issue_server("api", [OTHER_NAME]))
    for user in ("ada", "bob"):
        write_pair(folder, user, *authority.issue_client(Identity(file=user, user=user)))
    with (
        serving(echo_server(), server_tls(folder, "server")) as port,
        serving(echo_server(), server_tls(folder, "other")) as other_port,
    ):
        yield Site(
            folder=folder,
            url=f"https://127.0.0.1:{port}",
            url_with_other_name=f"https://127.0.0.1:{other_port}",
        )


@contextmanager
def running_proxy(scheme: str, target_url: str, folder: Path) -> Iterator[tuple[str, list[str]]]:
    """Yields the proxy's URL, and what each client has asked it for."""
    requests: list[str] = []
    target = ("127.0.0.1", int(target_url.rpartition(":")[2]))

    class Handler(StreamRequestHandler):
        def handle(self) -> None:
            requests.append(self.greet_socks() if scheme == "socks5" else self.greet_http())
            with socket.create_connection(target) as upstream:
                relay(self.request, upstream)

        def greet_http(self) -> str:
            head = b"".join(iter(self.rfile.readline, b"\r\n")).decode()
            self.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
            return head

        def greet_socks(self) -> str:
            self.rfile.read(self.rfile.read(2)[1])
            self.wfile.write(b"\x05\x00")
            request = self.rfile.read(10)  # with an IPv4 address
            self.wfile.write(b"\x05\x00\x00\x01" + bytes(6))
            return f"CONNECT {socket.inet_ntoa(request[4:8])}:{int.from_bytes(request[8:])}"

    tls = server_tls(folder, "server") if scheme == "https" else None
    with serving(ThreadingTCPServer(("127.0.0.1", 0), Handler), tls) as port:
        yield f"{scheme}://127.0.0.1:{port}", requests


def relay(client: socket.socket, upstream: socket.socket) -> None:
    with suppress(OSError):
        while True:
            source = select.select([client, upstream], [], [])[0][0]
            if not (data := source.recv(1 << 16)):
                return
            (upstream if source is client else client).sendall(data)
