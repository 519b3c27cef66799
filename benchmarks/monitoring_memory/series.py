"""The series of simulated services, and a server that offers them."""

from __future__ import annotations

import threading
import time
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

REPLICAS, SERIES_OF_REPLICA = 2, 3315
HOUR_S, DAY_S = 3600, 86400
START_S = (int(time.time()) // DAY_S - 3) * DAY_S
REPLICA_LABEL = {"prometheus_replica": "prometheus-0"}


def replica_labels(services: Iterable[int]) -> list[str]:
    return [
        f'app="clickhouse-server",instance="{service}.{replica}:9363",job="pods",'
        f'namespace="clickhouse",node="n{service}",pod="s{service}-{replica}",'
        f'service="s{service}",warehouse="w{service // 5}"'
        for service in services
        for replica in range(REPLICAS)
    ]


@contextmanager
def serving(address: str, page: bytes) -> Iterator[str]:
    """Answers every request with `page`; yields its address and port."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response(200)
            self.send_header("Content-Type", "text/plain; version=0.0.4")
            self.end_headers()
            self.wfile.write(page)

        def log_message(self, format: str, *args: object) -> None: ...

    with ThreadingHTTPServer((address, 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"{address}:{server.server_port}"
        finally:
            server.shutdown()
