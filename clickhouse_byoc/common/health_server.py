"""Serves /healthz and /metrics of a small program on each of its ports."""

import threading
from collections.abc import Callable
from contextlib import suppress
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from prometheus_client import CONTENT_TYPE_LATEST, CollectorRegistry, generate_latest

Problem = Callable[[], str | None]
"""Returns the current problem as a sentence, or None."""


def serve(
    address: str,
    ports: tuple[int, ...],
    registry: CollectorRegistry,
    problem: Problem,
    further: Callable[[], bytes] = lambda: b"",
) -> list[ThreadingHTTPServer]:
    """`further` returns metrics of another program, in the same format."""
    answering = handler(registry, problem, further)
    servers = [ThreadingHTTPServer((address, port), answering) for port in ports]
    for server in servers:
        threading.Thread(target=server.serve_forever, daemon=True).start()
    return servers


def handler(
    registry: CollectorRegistry, problem: Problem, further: Callable[[], bytes] = lambda: b""
) -> type[BaseHTTPRequestHandler]:
    class Handler(BaseHTTPRequestHandler):
        def handle(self) -> None:
            with suppress(ConnectionError):  # a probe or a scrape has timed out
                super().handle()

        def do_GET(self) -> None:
            path = self.path.partition("?")[0]
            if path == "/metrics":
                page = generate_latest(registry) + further()
                self.answer(HTTPStatus.OK, page, CONTENT_TYPE_LATEST)
            elif path == "/healthz":
                wrong = problem()
                status = HTTPStatus.SERVICE_UNAVAILABLE if wrong else HTTPStatus.OK
                self.answer(status, (wrong or "ok").encode(), "text/plain; charset=utf-8")
            else:
                self.answer(HTTPStatus.NOT_FOUND, b"only /healthz and /metrics", "text/plain")

        def answer(self, status: HTTPStatus, body: bytes, kind: str) -> None:
            self.send_response(status)
            self.send_header("Content-Type", kind)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, format: str, *args: object) -> None:
            """Scrapes and probes are not logged."""

    return Handler
