"""`python -m control.telemetry.metrics_endpoint`: the metrics of all services, for scrapers of the
deployment's owner that have a token."""

from __future__ import annotations

import argparse
import gzip
import hmac
import os
import signal
import threading
import time
from collections.abc import Callable, Iterator
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import httpx2
import structlog
from prometheus_client import CONTENT_TYPE_LATEST, CollectorRegistry, Counter

from clickhouse_byoc.common.health_server import serve
from clickhouse_byoc.common.lines import stream_lines
from clickhouse_byoc.common.logs import configure_logs
from clickhouse_byoc.common.prometheus import MetricsError, Prometheus
from clickhouse_byoc.contract.ports import METRICS_ENDPOINT_PORT
from clickhouse_byoc.telemetry.program import HEALTH_PORT, METRICS_PORT
from clickhouse_byoc.telemetry.service_samples import ServiceSamples, labels, selector

CACHE_TTL_S = 10.0
"""However many scrapers there are, Prometheus is asked once in this time."""
REQUEST_TIMEOUT_S = 15
MAX_CONNECTIONS = 64

log = structlog.get_logger("metrics_endpoint")


class Tokens:
    """Tokens are read anew for each request, so that a changed Secret counts without a restart."""

    def __init__(self, file: Path) -> None:
        self.file = file

    def admit(self, authorization: str) -> bool:
        scheme, _, given = authorization.partition(" ")
        if scheme.lower() != "bearer":
            return False
        try:
            known = self.file.read_bytes().split()
        except OSError:
            return False
        offered = given.strip().encode()
        return any(hmac.compare_digest(offered, token) for token in known)


class Page:
    """Caches the metrics text for a few seconds."""

    def __init__(self, prometheus: Prometheus, clock: Callable[[], float] = time.monotonic) -> None:
        self.prometheus = prometheus
        self.clock = clock
        self._lock = threading.Lock()
        self._made_at_s = float("-inf")
        self._text = b""

    def text(self) -> bytes:
        with self._lock:
            if self.clock() - self._made_at_s >= CACHE_TTL_S:
                samples = ServiceSamples()
                samples.add_each(self.latest_lines(), service_labels)
                self._text = samples.as_bytes
                self._made_at_s = self.clock()
            return self._text

    def latest_lines(self) -> Iterator[str]:
        """Reads line by line, because the answer about 1,000 services has 60 MB."""
        url, asked = f"{self.prometheus.url}/federate", {"match[]": selector(filtered=True)}
        try:
            with self.prometheus.client.stream("GET", url, params=asked) as reply:
                if reply.is_error:
                    raise MetricsError(f"{url} returned {reply.status_code}")
                yield from stream_lines(reply.iter_text())
        except httpx2.HTTPError as error:
            raise MetricsError(f"{url} does not respond: {error!r}") from error


def service_labels(warehouse: str, service: str) -> str:
    return labels(warehouse=warehouse, service=service)


class Server(ThreadingHTTPServer):
    """Closes connections beyond the limit at once."""

    daemon_threads = True

    def __init__(
        self, address: tuple[str, int], tokens: Tokens, page: Page, registry: CollectorRegistry
    ) -> None:
        self.tokens, self.page = tokens, page
        self.answers = Counter(
            "byoc_metrics_endpoint_answers_total",
            "Answers to scrapers, by HTTP status.",
            ["status"],
            registry=registry,
        )
        self._free = threading.BoundedSemaphore(MAX_CONNECTIONS)
        super().__init__(address, Handler)

    def process_request(self, request: Any, client_address: Any) -> None:
        if self._free.acquire(blocking=False):
            super().process_request(request, client_address)
        else:
            self.shutdown_request(request)

    def process_request_thread(self, request: Any, client_address: Any) -> None:
        try:
            super().process_request_thread(request, client_address)
        finally:
            self._free.release()

    def handle_error(self, request: Any, client_address: Any) -> None:
        """A client that has gone away is no error."""
        log.debug("a connection ended early", exc_info=True)


class Handler(BaseHTTPRequestHandler):
    server: Server
    timeout = REQUEST_TIMEOUT_S

    def do_GET(self) -> None:
        if not self.server.tokens.admit(self.headers.get("Authorization", "")):
            return self.answer(HTTPStatus.UNAUTHORIZED, b"A valid bearer token is needed.\n")
        if self.path.partition("?")[0] != "/metrics":
            return self.answer(HTTPStatus.NOT_FOUND, b"Metrics are at /metrics.\n")
        try:
            page = self.server.page.text()
        except MetricsError as error:
            log.warning("no metrics", error=str(error))
            text = b"The deployment's Prometheus does not respond.\n"
            return self.answer(HTTPStatus.SERVICE_UNAVAILABLE, text)
        return self.answer(HTTPStatus.OK, page, CONTENT_TYPE_LATEST)

    def answer(self, status: HTTPStatus, body: bytes, kind: str = "text/plain") -> None:
        self.server.answers.labels(str(status.value)).inc()
        self.send_response(status)
        self.send_header("Content-Type", kind)
        if status is HTTPStatus.UNAUTHORIZED:
            self.send_header("WWW-Authenticate", "Bearer")
        if "gzip" in self.headers.get("Accept-Encoding", ""):
            body = gzip.compress(body, compresslevel=1)
            self.send_header("Content-Encoding", "gzip")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def version_string(self) -> str:
        return "clickhouse-byoc"

    def log_message(self, format: str, *args: object) -> None:
        """Scrapes are counted, not logged."""


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m control.telemetry.metrics_endpoint")
    parser.add_argument("--address", default=os.environ.get("POD_IP", "127.0.0.1"))
    address = parser.parse_args().address
    configure_logs(level=os.environ.get("LOG_LEVEL", "INFO"))
    registry = CollectorRegistry()
    server = Server(
        (address, METRICS_ENDPOINT_PORT),
        Tokens(Path(os.environ["TOKENS_FILE"])),
        Page(Prometheus(os.environ["PROMETHEUS_URL"])),
        registry,
    )
    serve(address, (HEALTH_PORT, METRICS_PORT), registry, lambda: None)
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda *_: threading.Thread(target=server.shutdown).start())
    server.serve_forever()


if __name__ == "__main__":
    main()
