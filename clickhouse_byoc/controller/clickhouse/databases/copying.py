"""Copies definitions that exist only on one replica: databases created without ENGINE = Replicated,
with their views, dictionaries and empty tables, and workloads and resources."""

from __future__ import annotations

import uuid
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from clickhouse_byoc.controller.clickhouse.sql_client import Row, Sql, SqlError
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.warehouses.server import statements
from clickhouse_byoc.warehouses.server.sharing_plan import HIDDEN
from clickhouse_byoc.warehouses.server.sharing_statements import replicated_definition, settings_for

TABLE_DATABASE_ENGINES = ("Atomic", "Ordinary", "Memory", "Lazy")
"""Database engines whose tables belong to ClickHouse itself. Others show external tables."""


@dataclass(frozen=True, kw_only=True)
class Definition:
    statement: str
    engine: str = ""


Definitions = Mapping[str, Definition]
"""Maps the name of each object to its definition."""


@dataclass(frozen=True, kw_only=True)
class DatabaseCopier:
    sql: Sql

    def objects_to_copy(self, login: Login, leaver: Peer, taker: Peer) -> Sequence[str]:
        """Raises SqlError for objects that cannot be copied."""
        found = self.missing_definitions(login, leaver, taker)
        closed = sorted(name for name, one in found.items() if HIDDEN in one.statement)
        if closed:
            raise SqlError(
                f"{', '.join(closed)}: exists only on this replica and contains a secret that"
                " ClickHouse does not reveal; create it again with"
                f" byoc sql {taker.service} --replica {taker.rid}"
            )
        return sorted(found)

    def copy(self, login: Login, leaver: Peer, taker: Peer) -> None:
        """Creates on `taker` the objects that only `leaver` has. Objects may depend on each other,
        so failures are retried. Raises the first error if a whole round makes no progress."""
        left = list(self.missing_definitions(login, leaver, taker).values())
        while left:
            failed: dict[Definition, SqlError] = {}
            for one in left:
                try:
                    self.sql.run(login, taker.address, one.statement, settings_for(one.engine))
                except SqlError as error:
                    failed[one] = error
            if len(failed) == len(left):
                raise next(iter(failed.values()))
            left = list(failed)

    def missing_definitions(self, login: Login, leaver: Peer, taker: Peer) -> Definitions:
        return {
            **self.databases(login, leaver, taker),
            **self.objects(login, leaver, taker),
            **self.workloads(login, leaver, taker),
        }

    def databases(self, login: Login, leaver: Peer, taker: Peer) -> Definitions:
        there = {row["name"] for row in self.rows(login, taker, statements.DATABASE_ENGINES)}
        return {
            row["name"]: Definition(
                statement=create_shared_statement(row)
                if row["engine"] in TABLE_DATABASE_ENGINES
                else create_external_statement(row)
            )
            for row in self.rows(login, leaver, statements.DATABASE_ENGINES)
            if row["engine"] != "Replicated"
            and row["name"] not in there
            and not statements.is_for_broken_tables(row["name"], row["engine"])
        }

    def objects(self, login: Login, leaver: Peer, taker: Peer) -> Definitions:
        """Raises SqlError if the other replica has a different object with the same name."""
        here = self.definitions_from(self.rows(login, leaver, statements.LOCAL_OBJECTS))
        there = self.definitions_from(self.rows(login, taker, statements.OBJECTS)) if here else {}
        if other := sorted(name for name in here if there.get(name, here[name]) != here[name]):
            raise SqlError(
                f"{', '.join(other)}: replica {taker.rid} has another definition; rename or drop"
                f" this one with byoc sql {leaver.service} --replica {leaver.rid}"
            )
        return {name: one for name, one in here.items() if name not in there}

    @staticmethod
    def definitions_from(rows: Sequence[Row]) -> Definitions:
        return {
            row["name"]: Definition(
                statement=replicated_definition(row["definition"]),
                engine=row["engine"].removeprefix("Replicated"),
            )
            for row in rows
        }

    def workloads(self, login: Login, leaver: Peer, taker: Peer) -> Definitions:
        """Returns the workloads that only `leaver` has. Servers of earlier releases keep them on
        their volume."""
        if not self.rows(login, leaver, statements.HAS_WORKLOADS):
            return {}
        here = self.rows(login, leaver, statements.WORKLOADS)
        there = {row["name"] for row in self.rows(login, taker, statements.WORKLOADS)}
        return {
            row["name"]: Definition(statement=row["definition"])
            for row in here
            if row["name"] not in there
        }

    def rows(self, login: Login, peer: Peer, statement: str) -> Sequence[Row]:
        return self.sql.rows(login, peer.address, statement)


def create_shared_statement(row: Row) -> str:
    identity = str(uuid.uuid4())
    return statements.create_database(row["name"], identity, statements.keeper_path(identity))


def create_external_statement(row: Row) -> str:
    name = statements.identifier(row["name"])
    return f"CREATE DATABASE IF NOT EXISTS {name} ENGINE = {row['engine_full']}"
