"""The control plane of a test on a port, for clients that are programs."""

import threading
from collections.abc import Iterator
from contextlib import contextmanager

import uvicorn

from clickhouse_byoc.server.serving import listener
from tests.server.conftest import Api


@contextmanager
def listening(api: Api) -> Iterator[str]:
    """Yields its URL."""
    socket = listener("127.0.0.1", 0)
    server = uvicorn.Server(uvicorn.Config(api.client.app, lifespan="off", log_config=None))
    thread = threading.Thread(target=server.run, kwargs={"sockets": [socket]})
    thread.start()
    try:
        yield f"http://127.0.0.1:{socket.getsockname()[1]}"
    finally:
        server.should_exit = True
        thread.join()
