"""An HTTP connection that stays open between statements, and never repeats one in silence."""

from __future__ import annotations

import http.client
import re
import select
import socket
import ssl
from base64 import b64encode
from collections.abc import Mapping
from dataclasses import dataclass, field
from urllib.parse import urlencode

from tests.stack.clients import HTTP_PORT, HTTPS_PORT

TIMEOUT_S = 240
CODE = re.compile(r"Code: (\d+)")
SETTINGS = {"wait_end_of_query": "1", "allow_nondeterministic_mutations": "1"}
"""Applications that put subqueries into mutations, such as dbt, send the second."""


@dataclass(frozen=True, kw_only=True)
class Answer:
    text: str
    failed: bool = False

    def __str__(self) -> str:
        return " ".join(self.text.split())[:600] or "OK"

    @property
    def meaning(self) -> str:
        """Messages of errors name hosts and paths, so only their codes are compared."""
        code = CODE.search(self.text)
        return f"error {code[1] if code else self}" if self.failed else self.text


@dataclass(kw_only=True)
class Connection:
    address: str
    port: int | None = None
    """By default, the usual one of the protocol."""
    password: str = field(repr=False)
    user: str = "default"
    name: str = ""
    """Whom to ask for over TLS."""
    trusted: ssl.SSLContext | None = None
    settings: Mapping[str, str] = field(default_factory=SETTINGS.copy)
    parameters: Mapping[str, str] = field(default_factory=dict)
    keeps_open: bool = True
    timeout_s: float = TIMEOUT_S
    opened: http.client.HTTPConnection | None = None

    def ask(self, sql: str) -> Answer:
        login = b64encode(f"{self.user}:{self.password}".encode()).decode()
        target = "/?" + urlencode({**self.settings, **self.parameters})
        try:
            connection = self.open()
            connection.request("POST", target, sql.encode(), {"Authorization": f"Basic {login}"})
            response = connection.getresponse()
            answer = Answer(text=response.read().decode().strip(), failed=response.status != 200)
        except (OSError, http.client.HTTPException) as error:
            self.close()
            return Answer(text=f"no answer: {error!r}", failed=True)
        if not self.keeps_open:
            self.close()
        return answer

    def open(self) -> http.client.HTTPConnection:
        """Between two statements, a socket is readable only if the server has closed it."""
        kept = self.opened
        if kept and kept.sock and not select.select([kept.sock], [], [], 0)[0]:
            return kept
        self.close()
        port = self.port or (HTTPS_PORT if self.trusted else HTTP_PORT)
        self.opened = http.client.HTTPConnection(self.name or self.address, port)
        plain = socket.create_connection((self.address, port), self.timeout_s)
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.opened.sock = (
            self.trusted.wrap_socket(plain, server_hostname=self.name) if self.trusted else plain
        )
        return self.opened

    def close(self) -> None:
        if self.opened:
            self.opened.close()
        self.opened = None
