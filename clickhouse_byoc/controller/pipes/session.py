"""Runs the statements of a load on one replica. They can take hours, and share temporary tables."""

import http.client
import json
import socket
import uuid
from collections.abc import Iterator, Mapping
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass, field, replace
from urllib.parse import urlencode

from clickhouse_byoc.contract.ports import HTTP_PORT
from clickhouse_byoc.controller.clickhouse.sql_client import (
    QUERY_TIMEOUT,
    RejectedError,
    Row,
    SqlError,
)
from clickhouse_byoc.controller.cluster import Login

Settings = Mapping[str, str | int]
PLAIN: Settings = {
    "default_format": "JSONEachRow",
    "output_format_json_quote_64bit_integers": 0,
    # Otherwise an error can follow the status 200, and the summary is incomplete.
    "wait_end_of_query": 1,
}
KEEPALIVE = {"TCP_KEEPIDLE": 10, "TCP_KEEPINTVL": 5, "TCP_KEEPCNT": 4}
"""These notice within half a minute that a server is gone."""
IDLE_TIMEOUT_S = 300


@dataclass(frozen=True, kw_only=True)
class Session:
    login: Login
    address: str
    label: str
    """The start of the id of each query."""
    settings: Settings = field(default_factory=dict)

    @contextmanager
    def with_temporary_tables(self) -> Iterator[Session]:
        own: Settings = {"session_id": uuid.uuid4().hex, "session_timeout": IDLE_TIMEOUT_S}
        session = replace(self, settings={**self.settings, **own})
        try:
            yield session
        finally:
            with suppress(SqlError):  # the server closes an idle session by itself
                session.run("SELECT 1", {"close_session": 1})

    def run(self, statement: str, settings: Settings | None = None) -> tuple[int, int]:
        """Returns the rows that the statement has written, and their bytes in memory."""
        with self.answer(statement, settings or {}) as response:
            response.read()
            summary = json.loads(response.headers["X-ClickHouse-Summary"])
        return int(summary["written_rows"]), int(summary["written_bytes"])

    def rows(self, query: str) -> list[Row]:
        return list(self.stream(query))

    def stream(self, query: str) -> Iterator[Row]:
        with self.answer(query, {}) as response:
            # `read` raises an error for an answer that is cut off, which `readline` does not.
            rest = b""
            while chunk := response.read(1 << 20):
                *lines, rest = (rest + chunk).split(b"\n")
                yield from (json.loads(line.decode(errors="replace")) for line in lines)

    @contextmanager
    def answer(self, statement: str, settings: Settings) -> Iterator[http.client.HTTPResponse]:
        chosen = {**PLAIN, **self.settings, **settings, "query_id": self.label + uuid.uuid4().hex}
        headers = {"X-ClickHouse-User": self.login.user, "X-ClickHouse-Key": self.login.password}
        timeout_s = QUERY_TIMEOUT.total_seconds()
        try:
            with closing(http.client.HTTPConnection(self.address, HTTP_PORT, timeout_s)) as link:
                link.connect()
                keep_alive(link.sock)
                link.request("POST", f"/?{urlencode(chosen)}", statement.encode(), headers)
                response = link.getresponse()
                if response.status != http.client.OK:
                    raise RejectedError(response.read().decode(errors="replace"))
                yield response
        except (OSError, http.client.HTTPException) as error:
            raise SqlError(f"{self.address}:{HTTP_PORT} does not respond: {error}") from error


def keep_alive(link: socket.socket) -> None:
    """Replaces the time limit of the socket with probes."""
    link.settimeout(None)
    link.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    for name, value in KEEPALIVE.items():
        if hasattr(socket, name):
            link.setsockopt(socket.IPPROTO_TCP, getattr(socket, name), value)
