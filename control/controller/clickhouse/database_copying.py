"""Copies definitions that exist only on one replica: databases created without ENGINE = Replicated,
with their views, dictionaries and empty tables."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from control.contract.model import Warehouse
from control.controller.clickhouse.sql_client import Row, Sql, SqlError
from control.controller.cluster import Login, Peer
from control.warehouses.server import statements

HIDDEN = "[HIDDEN]"
OF_TABLES = ("Atomic", "Ordinary", "Memory", "Lazy")
"""Database engines whose tables belong to ClickHouse itself. Others show external tables."""
UNREPLICATED = re.compile(r" ENGINE = (?!Replicated|Shared)(\w*MergeTree)\b")

Definitions = Mapping[str, str]
"""CREATE statements by object name."""


@dataclass(frozen=True, kw_only=True)
class DatabaseCarrier:
    sql: Sql

    def left(self, login: Login, leaver: Peer, taker: Peer) -> Sequence[str]:
        """Raises SqlError for objects that cannot be copied."""
        self.check_named_collections(login, leaver, taker)
        found = {**self.databases(login, leaver, taker), **self.objects(login, leaver, taker)}
        closed = sorted(name for name, definition in found.items() if HIDDEN in definition)
        if closed:
            raise SqlError(
                f"{', '.join(closed)}: exists only on this replica and contains a secret that"
                " ClickHouse does not reveal; create it again through the address of the"
                " service"
            )
        return sorted(found)

    def check_named_collections(self, login: Login, leaver: Peer, taker: Peer) -> None:
        """Each server keeps them on its own volume, and does not reveal their values."""
        here, there = (
            {row["name"] for row in self.rows(login, peer, statements.NAMED_COLLECTIONS)}
            for peer in (leaver, taker)
        )
        if missing := sorted(here - there):
            raise SqlError(
                f"named collections are missing on replica {taker.rid}: {', '.join(missing)}; run"
                " CREATE NAMED COLLECTION IF NOT EXISTS ... ON CLUSTER 'all_groups.default' for"
                " each"
            )

    def carry(self, login: Login, warehouse: Warehouse, leaver: Peer, taker: Peer) -> None:
        for name, definition in self.databases(login, leaver, taker).items():
            identity = statements.database_uuid(warehouse, name)
            path = statements.keeper_path(name)
            shared = statements.create_database(name, identity, path)
            self.sql.run(login, taker.address, definition or shared)
        self.create_all(login, taker, list(self.objects(login, leaver, taker).values()))

    def create_all(self, login: Login, taker: Peer, definitions: list[str]) -> None:
        """Objects may depend on each other, so failures are retried. Raises the first error if a
        whole round makes no progress."""
        while definitions:
            failed: dict[str, SqlError] = {}
            for definition in definitions:
                try:
                    self.sql.run(login, taker.address, definition)
                except SqlError as error:
                    failed[definition] = error
            if len(failed) == len(definitions):
                raise next(iter(failed.values()))
            definitions = list(failed)

    def databases(self, login: Login, leaver: Peer, taker: Peer) -> Definitions:
        """The definition is empty for a database that becomes one of the warehouse."""
        there = {row["name"] for row in self.rows(login, taker, statements.DATABASE_ENGINES)}
        return {
            row["name"]: "" if row["engine"] in OF_TABLES else external(row)
            for row in self.rows(login, leaver, statements.DATABASE_ENGINES)
            if row["engine"] != "Replicated"
            and row["name"] not in there
            and not statements.is_for_broken_tables(row["name"], row["engine"])
        }

    def objects(self, login: Login, leaver: Peer, taker: Peer) -> Definitions:
        there = {row["name"] for row in self.rows(login, taker, statements.OBJECTS)}
        return {
            row["name"]: replicated(row["definition"])
            for row in self.rows(login, leaver, statements.LOCAL_OBJECTS)
            if row["name"] not in there
        }

    def rows(self, login: Login, peer: Peer, statement: str) -> Sequence[Row]:
        return self.sql.rows(login, peer.address, statement)


def external(row: Row) -> str:
    name = statements.identifier(row["name"])
    return f"CREATE DATABASE IF NOT EXISTS {name} ENGINE = {row['engine_full']}"


def replicated(definition: str) -> str:
    """The definition that makes all replicas share the rows of the table."""
    return UNREPLICATED.sub(r" ENGINE = Replicated\1", definition, count=1)
