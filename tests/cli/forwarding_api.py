"""An API server that forwards the ports of pods, as kubelet and container runtime do.

By k8s.io/kubelet/pkg/cri/streaming/portforward/websocket.go; the frames are wsproto's.
"""

from __future__ import annotations

import contextlib
import socket
import ssl
import struct
import threading
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs, urlsplit

from wsproto.connection import Connection, ConnectionType
from wsproto.events import BytesMessage, CloseConnection, Event, Ping

PROTOCOL = "v4.channel.k8s.io"
CHUNK_BYTES = 1 << 16


@dataclass(kw_only=True)
class ForwardingApi:
    url: str = ""
    pods: dict[str, str] = field(default_factory=dict)
    """Where the localhost of each pod is here."""
    asked: list[str] = field(default_factory=list)


@contextlib.contextmanager
def forwarding_api(
    pods: dict[str, str], tls: ssl.SSLContext | None = None
) -> Iterator[ForwardingApi]:
    api = ForwardingApi(pods=pods)

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def do_GET(self) -> None:
            url = urlsplit(self.path)
            api.asked.append(url.path)
            pod = url.path.split("/")[-2]
            if pod not in api.pods:
                self.refuse()
                return
            assert self.headers["Upgrade"] == "websocket"
            assert self.headers["Sec-WebSocket-Protocol"] == PROTOCOL
            self.send_response(101)
            self.send_header("Connection", "Upgrade")
            self.send_header("Upgrade", "websocket")
            self.send_header("Sec-WebSocket-Protocol", PROTOCOL)
            self.end_headers()
            forward(self.connection, api.pods[pod], int(parse_qs(url.query)["ports"][0]))
            self.close_connection = True

        def refuse(self) -> None:
            body = b'{"kind": "Status", "message": "pods is forbidden", "code": 403}'
            self.send_response(403)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_: object) -> None:
            """Tests read `asked` instead."""

    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    server.daemon_threads = True
    if tls:
        server.socket = tls.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    api.url = f"{'https' if tls else 'http'}://127.0.0.1:{server.server_address[1]}"
    try:
        yield api
    finally:
        server.shutdown()
        server.server_close()


def forward(client: socket.socket, address: str, port: int) -> None:
    frames = Connection(ConnectionType.SERVER)

    def say(channel: int, content: bytes) -> None:
        client.sendall(frames.send(BytesMessage(data=bytes([channel]) + content)))

    for channel in (0, 1):
        say(channel, struct.pack("<H", port))
    client.sendall(frames.send(Ping()))
    try:
        pod = socket.create_connection((address, port), timeout=10)
    except OSError as error:
        say(1, f"error forwarding port {port} to pod: {error.strerror}".encode())
        return

    def carry_answers() -> None:
        answers(pod, say)
        with contextlib.suppress(OSError):  # the client may have left first
            client.sendall(frames.send(CloseConnection(code=1000)))

    threading.Thread(target=carry_answers, daemon=True).start()
    message = b""
    with pod:
        for event in events(client, frames):
            if isinstance(event, CloseConnection):
                return
            if isinstance(event, BytesMessage):
                message += event.data
                if event.message_finished:
                    assert message[0] == 0
                    pod.sendall(message[1:])
                    message = b""


def events(client: socket.socket, frames: Connection) -> Iterator[Event]:
    with contextlib.suppress(OSError):
        while data := client.recv(CHUNK_BYTES):
            frames.receive_data(data)
            yield from frames.events()


def answers(pod: socket.socket, say: Callable[[int, bytes], None]) -> None:
    with contextlib.suppress(OSError):
        while data := pod.recv(CHUNK_BYTES):
            say(0, data)
