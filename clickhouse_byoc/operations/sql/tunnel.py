"""Connects to a pod's port through the API server, like `kubectl port-forward`.

Connections arrive at the pod's localhost, so no network policy has to allow them.
"""

from __future__ import annotations

import base64
import json
import os
import ssl
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

import httpcore2
import httpx2

from clickhouse_byoc.common.connection_pool import Pool
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.sql.web_socket import WebSocket

PROTOCOL = "v4.channel.k8s.io"
"""Each message starts with its channel number. A port has two channels, and the first message of
each repeats the port number."""
DATA, ERROR = 0, 1
SWITCHING = 101
CHUNK_BYTES = 1 << 16


@dataclass(frozen=True, kw_only=True)
class PodPort:
    namespace: str
    pod: str
    port: int

    @property
    def path(self) -> str:
        pod = f"/api/v1/namespaces/{self.namespace}/pods/{self.pod}"
        return f"{pod}/portforward?ports={self.port}"


def client_through(api: Callable[[], httpx2.Client], end: PodPort) -> httpx2.Client:
    """A client whose connections all go to this port. `api` returns a client for the API server."""
    backend = Forwarding(api, end)
    transport = Pool(lambda: TunnelTransport(httpcore2.ConnectionPool(network_backend=backend)))
    return httpx2.Client(
        transport=transport, timeout=httpx2.Timeout(10, read=None), trust_env=False
    )


def without_authorities() -> ssl.SSLContext:
    """Loads no CA certificates: plain HTTP needs none, and loading takes longer than a query."""
    return ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)


class TunnelTransport(httpx2.BaseTransport):
    """httpx2's own transport has no option for the network backend of its pool."""

    def __init__(self, pool: httpcore2.ConnectionPool) -> None:
        self.pool = pool

    def handle_request(self, request: httpx2.Request) -> httpx2.Response:
        url = request.url
        sent = httpcore2.Request(
            request.method,
            httpcore2.URL(
                scheme=url.raw_scheme, host=url.raw_host, port=url.port, target=url.raw_path
            ),
            headers=request.headers.raw,
            content=request.stream,
            extensions=request.extensions,
        )
        with translate_to_httpx():
            response = self.pool.handle_request(sent)
        return httpx2.Response(
            response.status,
            headers=response.headers,
            stream=ResponseBody(response),
            extensions=response.extensions,
        )

    def close(self) -> None:
        self.pool.close()


class ResponseBody(httpx2.SyncByteStream):
    def __init__(self, response: httpcore2.Response) -> None:
        self.response = response

    def __iter__(self) -> Iterator[bytes]:
        with translate_to_httpx():
            yield from self.response.iter_stream()

    def close(self) -> None:
        self.response.close()


@contextmanager
def translate_to_httpx() -> Iterator[None]:
    """httpx2 has an exception of the same name for each of these."""
    try:
        yield
    except (httpcore2.TimeoutException, httpcore2.NetworkError, httpcore2.ProtocolError) as error:
        raise getattr(httpx2, type(error).__name__)(str(error)) from error


class Forwarding(httpcore2.NetworkBackend):
    def __init__(self, api: Callable[[], httpx2.Client], end: PodPort) -> None:
        self.api = api
        self.end = end

    def connect_tcp(
        self,
        host: str,
        port: int,
        timeout: float | None = None,
        local_address: str | None = None,
        socket_options: Iterable[Any] | None = None,
    ) -> httpcore2.NetworkStream:
        """Ignores the URL's host and port, which only identify the pod."""
        client = self.api()
        headers = {
            "Connection": "Upgrade",
            "Upgrade": "websocket",
            "Sec-WebSocket-Version": "13",
            "Sec-WebSocket-Key": base64.b64encode(os.urandom(16)).decode(),
            "Sec-WebSocket-Protocol": PROTOCOL,
        }
        response = client.send(
            client.build_request("GET", self.end.path, headers=headers), stream=True
        )
        if response.status_code != SWITCHING:
            response.read()
            client.close()
            raise refusal(self.end, response)
        return Forwarded(response.extensions["network_stream"], client)


class Forwarded(httpcore2.NetworkStream):
    def __init__(self, stream: httpcore2.NetworkStream, client: httpx2.Client) -> None:
        self.stream = stream
        self.socket = WebSocket(stream)
        self.client = client
        self.begun: set[int] = set()
        self.data = b""

    def read(self, max_bytes: int, timeout: float | None = None) -> bytes:
        while not self.data:
            message = self.socket.receive(timeout)
            if message is None:
                return b""
            channel, content = message[0], message[1:]
            if channel not in self.begun:
                self.begun.add(channel)
            elif channel == ERROR and content:
                raise httpcore2.ReadError(content.decode(errors="replace").strip())
            elif channel == DATA:
                self.data = content
        found, self.data = self.data[:max_bytes], self.data[max_bytes:]
        return found

    def write(self, buffer: bytes, timeout: float | None = None) -> None:
        for start in range(0, len(buffer), CHUNK_BYTES):
            self.socket.send(bytes([DATA]) + buffer[start : start + CHUNK_BYTES], timeout)

    def close(self) -> None:
        self.socket.close()
        self.client.close()

    def start_tls(
        self,
        ssl_context: ssl.SSLContext,
        server_hostname: str | None = None,
        timeout: float | None = None,
    ) -> httpcore2.NetworkStream:
        raise NotImplementedError("the connection is already encrypted up to the pod's node")

    def get_extra_info(self, info: str) -> Any:
        """Data between two requests means that the server has closed the idle connection."""
        if info != "is_readable":
            return None
        return self.socket.has_more or self.stream.get_extra_info(info)


def refusal(end: PodPort, response: httpx2.Response) -> OperationError:
    try:
        reason = str(response.json()["message"])
    except json.JSONDecodeError, KeyError, TypeError:
        reason = response.text.strip() or response.reason_phrase
    return OperationError(
        f"Cannot connect to {end.pod}: HTTP {response.status_code}: {reason}",
        f"You need permission to create pods/portforward in namespace {end.namespace}.",
    )
