"""A client of a service's endpoint, on this machine."""

from __future__ import annotations

import socket
import ssl
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import httpx2

from clickhouse_byoc.contract.ports import HTTPS_PORT, NATIVE_TLS_PORT
from clickhouse_byoc.errors import InvalidRequestError, UnreachableError
from clickhouse_byoc.ingress.translator.native_protocol import number, string

CONNECT_TIMEOUT_S = 10.0
HELLO = 0
REVISION = 54405
"""Old enough that the server expects nothing after the client's Hello."""


@dataclass(frozen=True, kw_only=True)
class Endpoint:
    """Sends nothing before the certificate is verified, because a private address may belong to
    another host in the caller's network."""

    host: str
    address: str
    """Where to connect: the host name itself, except on a local cloud and below localhost."""
    trust: ssl.SSLContext
    https_port: int = HTTPS_PORT
    native_port: int = NATIVE_TLS_PORT

    @contextmanager
    def connect(self, port: int) -> Iterator[ssl.SSLSocket]:
        """Raises OSError, and its subclass SSLError once the port has answered."""
        with (
            socket.create_connection((self.address, port), CONNECT_TIMEOUT_S) as plain,
            self.trust.wrap_socket(plain, server_hostname=self.host) as secure,
        ):
            yield secure

    def post(self, statement: str, user: str, password: str, timeout_s: float) -> httpx2.Response:
        timeout = httpx2.Timeout(timeout_s, connect=CONNECT_TIMEOUT_S)
        try:
            with httpx2.Client(verify=self.trust, trust_env=False, timeout=timeout) as client:
                return client.post(
                    f"https://{self.address}:{self.https_port}/?wait_end_of_query=1",
                    content=statement.encode(),
                    auth=(user, password),
                    headers={"Host": f"{self.host}:{self.https_port}"},
                    extensions={"sni_hostname": self.host},
                )
        except httpx2.HTTPError as error:
            why = str(error) or type(error).__name__
            raise UnreachableError(f"The connection to {self.host} failed: {why}.") from error

    def native_problem(self, user: str, password: str) -> str:
        """Returns why a login with the native protocol fails, or "" if it succeeds."""
        version = number(1) + number(0) + number(REVISION)
        login = b"".join(string(text.encode()) for text in ("", user, password))
        try:
            with self.connect(self.native_port) as connection:
                connection.sendall(number(HELLO) + string(b"byoc verify") + version + login)
                first = connection.recv(1)
        except OSError as error:
            return str(error) or type(error).__name__
        if not first:
            return "the connection was closed"
        return "" if first == number(HELLO) else "the server refused the login"


def trust_in(authority: Path | None) -> ssl.SSLContext:
    """Trusts `authority` if given; otherwise the public authorities, or SSL_CERT_FILE."""
    if authority is None:
        return httpx2.create_ssl_context()
    try:
        return ssl.create_default_context(cafile=authority)
    except OSError as error:
        raise InvalidRequestError(
            f"Cannot read certificates from {authority}: {error.strerror or error}.",
            "Pass a PEM file with the certificate of the authority.",
        ) from error
