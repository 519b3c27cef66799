"""The client side of a WebSocket on an upgraded connection."""

from __future__ import annotations

import contextlib
from collections import deque

import httpcore2
from wsproto.connection import Connection, ConnectionState, ConnectionType
from wsproto.events import BytesMessage, CloseConnection, Event, Ping

CHUNK_BYTES = 1 << 16


class WebSocket:
    def __init__(self, stream: httpcore2.NetworkStream) -> None:
        self._stream = stream
        self._frames = Connection(ConnectionType.CLIENT)
        self._events: deque[Event] = deque()

    @property
    def has_more(self) -> bool:
        """Something has arrived after the last message, such as a close frame."""
        return bool(self._events)

    def send(self, message: bytes, timeout: float | None = None) -> None:
        self._send(BytesMessage(data=message), timeout)

    def receive(self, timeout: float | None = None) -> bytes | None:
        """Returns the next message, or None after the server has closed the connection."""
        message = b""
        while event := self._next_event(timeout):
            if isinstance(event, CloseConnection):
                break
            if isinstance(event, Ping):
                with contextlib.suppress(httpcore2.WriteError):  # still read the last messages
                    self._send(event.response(), timeout)
            elif isinstance(event, BytesMessage):
                message += event.data
                if event.message_finished:
                    return message
        return None

    def close(self) -> None:
        self._stream.close()

    def _send(self, event: Event, timeout: float | None) -> None:
        if self._frames.state is not ConnectionState.OPEN:
            raise httpcore2.WriteError("the server has closed the connection")
        self._stream.write(self._frames.send(event), timeout)

    def _next_event(self, timeout: float | None) -> Event | None:
        while not self._events:
            if not (chunk := self._stream.read(CHUNK_BYTES, timeout)):
                return None
            self._frames.receive_data(chunk)
            self._events.extend(self._frames.events())
        return self._events.popleft()
