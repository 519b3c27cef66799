"""A schema registry with one Avro schema, behind a login."""

from __future__ import annotations

import contextlib
import json
import threading
from base64 import b64encode
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

LOGIN = {"registry_username": "reader", "registry_password": "registry/sesame"}
FIELDS = [{"name": "id", "type": "long"}, {"name": "text", "type": "string"}]
SCHEMA = json.dumps({"type": "record", "name": "event", "fields": FIELDS})
MESSAGE = "concat(unhex('0000000001'), char(2 * number), char(2), 'x')"
"""SQL for a message with this schema, for a `number` below 64."""


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        expected = "Basic " + b64encode(":".join(LOGIN.values()).encode()).decode()
        admitted = self.headers.get("Authorization") == expected
        body = json.dumps({"schema": SCHEMA} if admitted else {}).encode()
        self.send_response(200 if admitted else 401)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


@contextlib.contextmanager
def fake_registry() -> Iterator[str]:
    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()
