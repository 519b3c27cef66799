"""The servers to import from. Only the warehouse connects to them, and it sends only SELECT."""

from __future__ import annotations

import re
from dataclasses import dataclass, field

from clickhouse_byoc.common.redaction import HIDDEN
from clickhouse_byoc.contract.destinations import Address
from clickhouse_byoc.errors import InvalidRequestError
from clickhouse_byoc.operations.importing.session import Row, Session
from clickhouse_byoc.operations.redaction import MIN_SECRET_LENGTH
from clickhouse_byoc.warehouses.server.statements import literal

COLLECTION_PREFIX = "byoc_import_"
HOST = re.compile(r"[\w.:-]+")
"""Excludes the patterns with which `remote` would reach several servers."""


@dataclass(frozen=True, kw_only=True)
class Source:
    addresses: tuple[Address, ...]
    """The native port of one server of each shard."""
    user: str = "default"
    password: str = field(default="", repr=False)
    tls: bool = True

    def __post_init__(self) -> None:
        if not self.addresses or not all(HOST.fullmatch(each.host) for each in self.addresses):
            raise InvalidRequestError(
                "The address of the source is not a host name or an IP address.",
                "Write it as HOST:PORT, and give one address for each shard.",
            )

    @property
    def name(self) -> str:
        return ", ".join(sorted(map(str, self.addresses)))

    def hide_password(self, text: str) -> str:
        """Replaces a very short password only within quotes, or the gaps would reveal it."""
        quoted = literal(self.password)
        long = len(self.password) >= MIN_SECRET_LENGTH
        for form in (quoted[1:-1], self.password) if long else (quoted,) if self.password else ():
            text = text.replace(form, HIDDEN)
        return text


@dataclass(frozen=True, kw_only=True)
class Shard:
    """One address of the source, behind a named collection. Servers hide its values in logs."""

    source: Source
    number: int
    session: Session

    @property
    def address(self) -> Address:
        return self.source.addresses[self.number]

    @property
    def collection(self) -> str:
        return f"{COLLECTION_PREFIX}{self.session.id}_{self.number}"

    def create_collection(self) -> None:
        """The keys are NOT OVERRIDABLE, so no query can send the password to another address."""
        fixed = {
            "addresses_expr": str(self.address),
            "user": self.source.user,
            "password": self.source.password,
            "table": "unused",
        }
        keys = ", ".join(f"{key} = {literal(text)} NOT OVERRIDABLE" for key, text in fixed.items())
        self.session.run(
            f"CREATE NAMED COLLECTION IF NOT EXISTS {self.collection}"
            f" AS {keys}, database = 'unused' OVERRIDABLE"
        )

    def has_collection(self) -> bool:
        named = f"name = {literal(self.collection)}"
        return bool(self.session.rows(f"SELECT name FROM system.named_collections WHERE {named}"))

    def drop_collection(self) -> None:
        self.session.run(f"DROP NAMED COLLECTION IF EXISTS {self.collection}")

    def select(self, query: str) -> str:
        """Wraps `query` for the warehouse. The source's version analyzes and runs all of it."""
        function = "remoteSecure" if self.source.tls else "remote"
        return f"SELECT * FROM {function}({self.collection}, database = view({query}))"

    def rows(self, query: str) -> list[Row]:
        return self.session.rows(self.select(query))
