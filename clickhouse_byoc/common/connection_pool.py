"""A pool of HTTP connections that threads can share.

The pool of httpcore2 keeps the connection of a response that nobody closes, and lightkube drops a
watch without closing it. In this pool, such a connection goes with its response.
"""

from __future__ import annotations

import ssl
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from threading import Lock
from weakref import WeakSet

import httpx2

MAX_IDLE = 32


def shared_client(
    *,
    timeout: httpx2.Timeout,
    base_url: str = "",
    verify: ssl.SSLContext | bool = True,
    proxy: str | None = None,
    trust_env: bool = True,
) -> httpx2.Client:
    """Returns a client that threads can share. The options are those of `httpx2.Client`."""
    tls = httpx2.create_ssl_context(verify, trust_env=trust_env)
    pool = Pool(
        lambda: ClientTransport(httpx2.Client(verify=tls, proxy=proxy, trust_env=trust_env))
    )
    return httpx2.Client(base_url=base_url, timeout=timeout, transport=pool)


class ClientTransport(httpx2.BaseTransport):
    """httpx2 reads the proxies of the environment only for a client without a given transport."""

    def __init__(self, client: httpx2.Client) -> None:
        self._client = client

    def handle_request(self, request: httpx2.Request) -> httpx2.Response:
        return self._client.send(request, stream=True)

    def close(self) -> None:
        self._client.close()


class Pool(httpx2.BaseTransport):
    """Lends each request a transport of its own until the response is closed. No other thread
    therefore touches the connections of that transport."""

    def __init__(self, new_transport: Callable[[], httpx2.BaseTransport]) -> None:
        self._new_transport = new_transport
        self._lock = Lock()
        self._idle: list[httpx2.BaseTransport] = []
        self._lent: WeakSet[httpx2.BaseTransport] = WeakSet()
        """The references are weak, because lightkube drops a watch without closing it."""

    def handle_request(self, request: httpx2.Request) -> httpx2.Response:
        with ExitStack() as cleanup:
            transport = self._lend()
            cleanup.callback(self._take_back, transport)
            response = transport.handle_request(request)
            assert isinstance(response.stream, httpx2.SyncByteStream)
            cleanup.callback(response.stream.close)
            response.stream = Body(response.stream, cleanup.pop_all())
            return response

    def close(self) -> None:
        with self._lock:
            transports = [*self._idle, *self._lent]
            self._idle.clear()
            self._lent.clear()
        for transport in transports:
            transport.close()

    def _lend(self) -> httpx2.BaseTransport:
        with self._lock:
            transport = self._idle.pop() if self._idle else self._new_transport()
            self._lent.add(transport)
            return transport

    def _take_back(self, transport: httpx2.BaseTransport) -> None:
        with self._lock:
            is_kept = transport in self._lent and len(self._idle) < MAX_IDLE
            self._lent.discard(transport)
            if is_kept:
                self._idle.append(transport)
        if not is_kept:
            transport.close()


class Body(httpx2.SyncByteStream):
    def __init__(self, stream: httpx2.SyncByteStream, cleanup: ExitStack) -> None:
        self._stream = stream
        self._cleanup = cleanup

    def __iter__(self) -> Iterator[bytes]:
        return iter(self._stream)

    def close(self) -> None:
        self._cleanup.close()
