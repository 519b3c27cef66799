"""Ends the connections that Prometheus and other replicas keep open between requests.

A stopping server waits for them. With `http_connections_store_limit` 0, replicas keep none, but
the embedded engine does not apply this setting.
"""

from __future__ import annotations

import contextlib
import os
import socket
import stat
import struct
import threading
from collections.abc import Iterator
from pathlib import Path

POLL_INTERVAL_S = 0.5
IDLE_MS = 1000
LAST_SENT, LAST_RECEIVED = 44, 52
"""Offsets in Linux' struct tcp_info: milliseconds since data went over the connection."""
TCP_INFO_BYTES = 56


def end_idle(port: int) -> None:
    """Starts a thread that closes idle connections until the process ends."""
    threading.Thread(
        target=end_idle_forever, args=[port], name="idle connections", daemon=True
    ).start()


def end_idle_forever(port: int) -> None:
    pause = threading.Event()
    while not pause.wait(POLL_INTERVAL_S):
        for connection in connections_to(port):
            with connection, contextlib.suppress(OSError):
                if idle_ms(connection) >= IDLE_MS:
                    connection.shutdown(socket.SHUT_RD)


def connections_to(port: int) -> Iterator[socket.socket]:
    """Duplicates of the engine's sockets, which the caller closes."""
    for file in Path("/proc/self/fd").iterdir():
        with contextlib.suppress(OSError):
            descriptor = int(file.name)
            if not stat.S_ISSOCK(os.fstat(descriptor).st_mode):
                continue
            found = socket.socket(fileno=os.dup(descriptor))
            if is_connection_to(port, found):
                yield found
            else:
                found.close()


def is_connection_to(port: int, found: socket.socket) -> bool:
    if found.family not in (socket.AF_INET, socket.AF_INET6) or found.type != socket.SOCK_STREAM:
        return False
    with contextlib.suppress(OSError):
        found.getpeername()
        return bool(found.getsockname()[1] == port)
    return False


def idle_ms(connection: socket.socket) -> int:
    info = connection.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, TCP_INFO_BYTES)
    return min(int(struct.unpack_from("<I", info, at)[0]) for at in (LAST_SENT, LAST_RECEIVED))
