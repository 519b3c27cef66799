"""An HTTP proxy that keeps AWS's clients on a local AWS. It forwards to nothing else."""

from __future__ import annotations

import re
import threading
from collections.abc import Iterator
from contextlib import closing, contextmanager
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import urlsplit

from tests.local.aws.cloud import LocalAws

ACCOUNT_LABEL = re.compile(r"^\d{12}\.")
"""Clients of S3 Control put the account id before the endpoint's host name."""


class AwsProxy(ThreadingHTTPServer):
    request_queue_size = 128

    def __init__(self, aws: LocalAws) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.aws = aws
        self.strays: list[str] = []
        """Requests for other hosts, which were refused."""

    @property
    def env(self) -> dict[str, str]:
        """For a program written in Go, which reaches loopback addresses without a proxy."""
        url = f"http://127.0.0.1:{self.server_port}"
        return {
            "AWS_ENDPOINT_URL": self.aws.url,
            "AWS_EC2_METADATA_DISABLED": "true",
            "HTTP_PROXY": url,
            "HTTPS_PROXY": url,
            "no_grpc_proxy": "127.0.0.1,localhost",
        }


class Handler(BaseHTTPRequestHandler):
    server: AwsProxy

    def do_CONNECT(self) -> None:
        self.server.strays.append(self.path)
        self.send_error(403)

    def do_GET(self) -> None:
        url, local = urlsplit(self.path), urlsplit(self.server.aws.url).netloc
        if ACCOUNT_LABEL.sub("", url.netloc) != local:
            self.do_CONNECT()
            return
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        path = url._replace(scheme="", netloc="").geturl()
        with closing(HTTPConnection(local)) as connection:
            connection.request(self.command, path, body, dict(self.headers) | {"Host": local})
            answer = connection.getresponse()
            self.send_response_only(answer.status)
            for name, value in answer.getheaders():
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(answer.read())

    do_DELETE = do_POST = do_PUT = do_GET  # noqa: N815 - names of the base class

    def log_message(self, *_: object) -> None:
        pass


@contextmanager
def aws_proxy(aws: LocalAws) -> Iterator[AwsProxy]:
    with AwsProxy(aws) as proxy:
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        try:
            yield proxy
        finally:
            proxy.shutdown()
