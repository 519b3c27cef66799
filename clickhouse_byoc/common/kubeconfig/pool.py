"""A pool of HTTP connections that threads can share.

The pool of httpcore 1 can close a connection that another thread has begun to use
(https://github.com/encode/httpcore/issues/1110). That request then waits for its timeout, or reads
from the next socket that gets the same file descriptor.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import ExitStack
from threading import Lock
from weakref import WeakSet

import httpx

MAX_IDLE = 32


class Pool(httpx.BaseTransport):
    """Lends each request a transport of its own until the response is closed. Such a transport
    therefore has at most one connection."""

    def __init__(self, new_transport: Callable[[], httpx.BaseTransport]) -> None:
        self._new_transport = new_transport
        self._lock = Lock()
        self._idle: list[httpx.BaseTransport] = []
        self._lent: WeakSet[httpx.BaseTransport] = WeakSet()
        """The references are weak, because lightkube drops a watch without closing it."""

    def handle_request(self, request: httpx.Request) -> httpx.Response:
        with ExitStack() as cleanup:
            transport = self._lend()
            cleanup.callback(self._take_back, transport)
            response = transport.handle_request(request)
            assert isinstance(response.stream, httpx.SyncByteStream)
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

    def _lend(self) -> httpx.BaseTransport:
        with self._lock:
            transport = self._idle.pop() if self._idle else self._new_transport()
            self._lent.add(transport)
            return transport

    def _take_back(self, transport: httpx.BaseTransport) -> None:
        with self._lock:
            is_kept = transport in self._lent and len(self._idle) < MAX_IDLE
            self._lent.discard(transport)
            if is_kept:
                self._idle.append(transport)
        if not is_kept:
            transport.close()


class Body(httpx.SyncByteStream):
    def __init__(self, stream: httpx.SyncByteStream, cleanup: ExitStack) -> None:
        self._stream = stream
        self._cleanup = cleanup

    def __iter__(self) -> Iterator[bytes]:
        return iter(self._stream)

    def close(self) -> None:
        self._cleanup.close()
