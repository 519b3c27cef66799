"""The client side of a WebSocket (RFC 6455) on an upgraded connection."""

from __future__ import annotations

import contextlib
import os
import struct
from typing import Protocol

import httpcore

BINARY, CLOSE, PING, PONG = 0x2, 0x8, 0x9, 0xA
LAST, MASKED = 0x80, 0x80
SHORT, SIXTEEN_BITS, SIXTY_FOUR_BITS = 125, 126, 127
CHUNK_BYTES = 1 << 16


class Stream(Protocol):
    def read(self, max_bytes: int, timeout: float | None = None) -> bytes: ...

    def write(self, buffer: bytes, timeout: float | None = None) -> None: ...

    def close(self) -> None: ...


class EndedError(Exception):
    """The connection was closed."""


class WebSocket:
    def __init__(self, stream: Stream) -> None:
        self._stream = stream
        self._received = b""

    @property
    def has_more(self) -> bool:
        """Returns whether data follows the last message in the buffer, such as a close frame."""
        return bool(self._received)

    def send(self, message: bytes, timeout: float | None = None) -> None:
        self._stream.write(frame(BINARY, message), timeout)

    def receive(self, timeout: float | None = None) -> bytes | None:
        """The next message, or None after the server has closed the connection."""
        message = b""
        while True:
            try:
                first, content = self._frame(timeout)
            except EndedError:
                return None
            kind = first & 0x0F
            if kind == CLOSE:
                return None
            if kind == PING:
                with contextlib.suppress(httpcore.WriteError):  # still read the last messages
                    self._stream.write(frame(PONG, content), timeout)
            elif kind != PONG:
                message += content
                if first & LAST:
                    return message

    def close(self) -> None:
        self._stream.close()

    def _frame(self, timeout: float | None) -> tuple[int, bytes]:
        first, length = self._take(2, timeout)
        if length == SIXTEEN_BITS:
            (length,) = struct.unpack("!H", self._take(2, timeout))
        elif length == SIXTY_FOUR_BITS:
            (length,) = struct.unpack("!Q", self._take(8, timeout))
        return first, self._take(length, timeout)

    def _take(self, length: int, timeout: float | None) -> bytes:
        while len(self._received) < length:
            chunk = self._stream.read(CHUNK_BYTES, timeout)
            if not chunk:
                raise EndedError
            self._received += chunk
        taken, self._received = self._received[:length], self._received[length:]
        return taken


def frame(kind: int, content: bytes) -> bytes:
    size = len(content)
    if size <= SHORT:
        head = struct.pack("!BB", LAST | kind, MASKED | size)
    elif size < 1 << 16:
        head = struct.pack("!BBH", LAST | kind, MASKED | SIXTEEN_BITS, size)
    else:
        head = struct.pack("!BBQ", LAST | kind, MASKED | SIXTY_FOUR_BITS, size)
    mask = os.urandom(4)
    return head + mask + masked(content, mask)


def masked(content: bytes, mask: bytes) -> bytes:
    size = len(content)
    key = (mask * (size // 4 + 1))[:size]
    return (int.from_bytes(content) ^ int.from_bytes(key)).to_bytes(size)
