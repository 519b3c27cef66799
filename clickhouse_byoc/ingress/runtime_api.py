"""HAProxy's runtime API on its Unix socket: tables and certificates change without a reload.

A reload would start a new process for each change, and the old ones would stay until their last
query ends.
"""

from __future__ import annotations

import re
import socket
from collections.abc import Iterator, Mapping

from clickhouse_byoc.contract.ingress import IngressFiles, Table

TIMEOUT_S = 10.0
MAX_PAYLOAD_BYTES = 12_000
"""The proxy reads a command into one buffer of 16 KiB."""


class ProxyError(Exception):
    """The proxy is not running, or refused a command."""


class RefusedError(ProxyError):
    """Repeating the command does not help."""


class RuntimeApi:
    def __init__(self, files: IngressFiles) -> None:
        self.files = files

    def ask(self, command: str) -> str:
        """Sends one command; returns what the proxy printed."""
        answer = b""
        try:
            with socket.socket(socket.AF_UNIX) as connection:
                connection.settimeout(TIMEOUT_S)
                connection.connect(self.files.runtime_socket)
                connection.sendall(f"{command}\n".encode())
                while part := connection.recv(65536):
                    answer += part
        except OSError as error:
            raise ProxyError(f"the proxy does not answer: {error}") from error
        return answer.decode().strip()

    def execute(self, command: str, expected: str = "") -> None:
        """Sends a command that prints `expected` if it succeeds, or nothing."""
        answer = self.ask(command)
        if expected not in answer or (answer and not expected):
            raise RefusedError(f"`{command.partition(' <<')[0]}` failed: {answer}")

    def state(self) -> dict[str, str]:
        """Returns what the proxy was given since it started."""
        shown = self.ask(f"show map {self.files.table(Table.STATE)}")
        rows = [line.split(maxsplit=2) for line in shown.splitlines()]
        return {row[1]: row[2] for row in rows if len(row) == len(("id", "key", "value"))}

    def set_state(self, key: str, value: str) -> None:
        table = self.files.table(Table.STATE)
        known = key in self.state()
        self.execute(f"{'set' if known else 'add'} map {table} {key} {value}")

    def replace_table(self, table: Table, rows: Mapping[str, str]) -> None:
        """Replaces the table atomically, so that no connection sees it half filled."""
        file = self.files.table(table)
        answer = self.ask(f"prepare map {file}")
        version = re.search(r"New version created: (\d+)", answer)
        if version is None:
            raise ProxyError(f"{table} cannot be prepared: {answer}")
        for payload in payloads(rows):
            self.execute(f"add map @{version[1]} {file} <<\n{payload}\n")
        self.execute(f"commit map @{version[1]} {file}")

    def use_certificate(self, pem: str, names: tuple[str, ...]) -> None:
        """Uses the certificate for connections to `names`, whatever names it has itself: a client
        that checks it gets the clearer error."""
        file = self.files.certificate
        if "Status:" not in self.shown_certificate():
            self.execute(f"new ssl cert {file}", "New empty certificate store")
        self.execute(f"set ssl cert {file} <<\n{without_empty_lines(pem)}\n", "Transaction")
        self.execute(f"commit ssl cert {file}", "Success")
        entries = self.files.certificate_list
        if file not in self.ask(f"show ssl crt-list {entries}"):
            self.execute(f"add ssl crt-list {entries} <<\n{file} {' '.join(names)}\n", "Success")

    def shown_certificate(self) -> str:
        return self.ask(f"show ssl cert {self.files.certificate}")


def payloads(rows: Mapping[str, str]) -> Iterator[str]:
    lines: list[str] = []
    size = 0
    for key, value in rows.items():
        line = f"{key} {value}"
        if size + len(line) > MAX_PAYLOAD_BYTES:
            yield "\n".join(lines)
            lines, size = [], 0
        lines.append(line)
        size += len(line) + 1
    if lines:
        yield "\n".join(lines)


def without_empty_lines(pem: str) -> str:
    """An empty line ends a command."""
    return "\n".join(line for line in pem.splitlines() if line.strip())
