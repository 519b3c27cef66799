"""Serves the storage gateway in threads of this process."""

from __future__ import annotations

import logging
import threading
from collections.abc import Iterator
from contextlib import contextmanager

from moto.moto_server.werkzeug_app import MotoRequestHandler
from werkzeug.serving import make_server

from clickhouse_byoc.local.gcp.storage.gateway import StorageApplication

POLL_S = 0.05


@contextmanager
def serve_in_threads(gateway: StorageApplication, address: str, port: int = 0) -> Iterator[str]:
    """Its URL. Port 0 is any free one."""
    logging.getLogger("werkzeug").setLevel(logging.ERROR)
    server = make_server(address, port, gateway, threaded=True, request_handler=MotoRequestHandler)
    thread = threading.Thread(target=server.serve_forever, args=[POLL_S], daemon=True)
    thread.start()
    try:
        yield f"http://{address}:{server.port}"
    finally:
        server.shutdown()
        server.server_close()
