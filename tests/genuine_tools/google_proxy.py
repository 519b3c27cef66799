"""An HTTPS proxy that answers for Google's host names from a local Google Cloud, so that Google's
clients run with their default addresses. It forwards nothing."""

from __future__ import annotations

import json
import ssl
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qsl, urlsplit

from clickhouse_byoc.local.gcp.access.identity import OWNER, new_token
from clickhouse_byoc.local.gcp.application import HOSTS, answer_of, service_path
from clickhouse_byoc.local.gcp.call import Answer, Request
from clickhouse_byoc.local.gcp.cloud import Cloud
from clickhouse_byoc.local.pki import Authority, write_pair


class GoogleProxy(ThreadingHTTPServer):
    request_queue_size = 128

    def __init__(self, cloud: Cloud, folder: Path) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.cloud, self.turn = cloud, threading.Lock()
        self.exchanges: list[tuple[Request, Answer]] = []
        authority = Authority.create()
        self.authority_file = folder / "google-ca.crt"
        self.authority_file.write_text(authority.certificate_pem)
        write_pair(folder, "google", *authority.issue_server("google", [f"*{HOSTS}"]))
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.load_cert_chain(folder / "google.crt", folder / "google.key")

    @property
    def env(self) -> dict[str, str]:
        """For a program written in Go, as the project's owner."""
        url = f"http://127.0.0.1:{self.server_port}"
        return {
            "HTTPS_PROXY": url,
            "HTTP_PROXY": url,
            "SSL_CERT_FILE": str(self.authority_file),
            "GOOGLE_OAUTH_ACCESS_TOKEN": new_token(OWNER, time.time() + 86400),
            "GCE_METADATA_HOST": url.removeprefix("http://"),
        }

    def answer(self, request: Request) -> Answer:
        while True:
            with self.turn:
                answer = answer_of(self.cloud, request)
            if not answer.again_in_s:
                self.exchanges.append((request, answer))
                return answer
            time.sleep(answer.again_in_s)


class Handler(BaseHTTPRequestHandler):
    server: GoogleProxy
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_CONNECT(self) -> None:
        if not self.path.endswith(f"{HOSTS}:443"):
            self.send_error(403)
            return
        self.send_response(200)
        self.end_headers()
        self.close_connection = True
        with (
            suppress(OSError),
            self.server.tls.wrap_socket(self.connection, server_side=True) as inner,
        ):
            Handler(inner, self.client_address, self.server)

    def do_GET(self) -> None:
        url = urlsplit(self.path)
        request = Request(
            http=self.command,
            path=service_path(self.headers["Host"], url.path),
            query=dict(parse_qsl(url.query)),
            body=self.rfile.read(int(self.headers.get("Content-Length", 0))),
            headers={name.title(): value for name, value in self.headers.items()},
        )
        answer = self.server.answer(request)
        body = json.dumps(answer.body).encode() if isinstance(answer.body, dict) else answer.body
        self.send_response(answer.status)
        self.send_header("Content-Type", answer.content_type)
        self.send_header("Content-Length", str(len(body or b"")))
        self.end_headers()
        self.wfile.write(body or b"")

    do_DELETE = do_PATCH = do_POST = do_PUT = do_GET  # noqa: N815 - names of the base class

    def log_message(self, *_: object) -> None:
        pass


@contextmanager
def google_proxy(cloud: Cloud, folder: Path) -> Iterator[GoogleProxy]:
    with GoogleProxy(cloud, folder) as proxy:
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        try:
            yield proxy
        finally:
            proxy.shutdown()
