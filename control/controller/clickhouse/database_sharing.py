"""Apply databases that users create or drop on one replica to the whole warehouse.

`CREATE DATABASE` without a cluster creates the database only on the replica that runs it. Sharing
renames the original, creates a replicated database under its name with the same definitions, and
attaches the original's parts there. If that is interrupted, data that has not been moved stays in
the renamed original, and no row is ever in both.
"""

from __future__ import annotations

import uuid
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass

from control.controller.clickhouse.sql_client import Row, Sql, SqlError
from control.controller.cluster import Login, Peer
from control.warehouses.server import sharing_statements, statements

HIDDEN = "[HIDDEN]"
WITHOUT_ROWS = ("View", "MaterializedView", "Dictionary")
BRIEFLY = {"receive_timeout": 10}
"""Seconds to wait for the tables. The statement outlives a client that gives up, by default for 5
minutes, and blocks reads of `system.databases.engine_full` on that replica."""


class NotShareableError(SqlError):
    """The database is left unchanged; the message says why."""


@dataclass(frozen=True, kw_only=True)
class DatabaseSharing:
    sql: Sql

    def share(self, login: Login, peer: Peer, others: Sequence[Peer], name: str) -> None:
        """Raises NotShareableError if nothing was changed."""
        tables = self.tables(login, peer, name)
        check_definitions(tables)
        self.check_others(login, others, name, tables)
        aside = sharing_statements.set_aside(name, peer.rid)
        with suppress(SqlError):  # the queue may not exist
            self.sql.run(login, peer.address, sharing_statements.FLUSH_INSERTS)
        self.rename(login, peer, name, aside)
        if self.is_busy(login, peer):
            self.rename(login, peer, aside, name)
            raise NotShareableError("queries are running")
        self.define(login, peer, others, name, aside, tables)
        for other in others:
            with suppress(SqlError):  # a replica without the database gets it later
                self.create(login, other, self.shared(login, [peer], name))
        self.move_rows(login, peer, name, aside, tables)
        self.drop_here(login, peer, aside)
        for other in others:
            self.await_tables(login, other, [name])

    def await_tables(self, login: Login, peer: Peer, names: Iterable[str]) -> None:
        """Briefly. A slow replica creates them later, and the probe shows when it is done."""
        with suppress(SqlError):
            for name in names:
                self.sql.run(login, peer.address, statements.sync_database(name), BRIEFLY)

    def define(
        self,
        login: Login,
        peer: Peer,
        others: Sequence[Peer],
        name: str,
        aside: str,
        tables: Sequence[Row],
    ) -> None:
        """Create the replicated database with its tables, or restore the original."""
        found = self.shared(login, others, name)
        new = found or {"name": name, "uuid": str(uuid.uuid4()), "path": ""}
        try:
            self.create(login, peer, new)
            self.create_all(login, peer, definitions_of(tables))
        except SqlError as error:
            if found is None and not any(t["total"] for t in self.tables(login, peer, name)):
                self.drop_here(login, peer, name)
                self.rename(login, peer, aside, name)
                raise NotShareableError(str(error)) from error
            raise

    def create_all(self, login: Login, peer: Peer, definitions: Iterable[str]) -> None:
        """Objects may depend on each other, so failures are retried. Raises the first error if a
        whole round makes no progress."""
        left = list(definitions)
        while left:
            failed: dict[str, SqlError] = {}
            for definition in left:
                try:
                    self.sql.run(login, peer.address, definition)
                except SqlError as error:
                    failed[definition] = error
            if len(failed) == len(left):
                raise next(iter(failed.values()))
            left = list(failed)

    def move_rows(
        self, login: Login, peer: Peer, name: str, aside: str, tables: Sequence[Row]
    ) -> None:
        """Rename the source first, to mark that its rows may already have been moved. After an
        interruption, they are never attached twice."""
        targets = targets_of(tables, self.tables(login, peer, name))
        for table in tables:
            if not table["parts"]:
                continue
            source, target = table["name"], targets[table["name"]]
            moving = source + sharing_statements.MOVING
            for statement in (
                sharing_statements.rename_table(aside, source, moving),
                sharing_statements.attach_all(name, target, aside, moving),
                sharing_statements.drop_table(aside, moving),
            ):
                self.sql.run(login, peer.address, statement, dict(sharing_statements.DESPITE_VIEWS))

    def check_others(
        self, login: Login, others: Sequence[Peer], name: str, tables: Sequence[Row]
    ) -> None:
        own = {table["name"] for table in tables if not table["name"].startswith(".")}
        for other in others:
            if other.read_only:
                continue
            theirs = {table["name"] for table in self.tables(login, other, name)}
            both = sorted(own & theirs)
            if both:
                raise NotShareableError(f"replica {other.rid} has its own table {name}.{both[0]}")

    def shared(self, login: Login, peers: Sequence[Peer], name: str) -> Row | None:
        """The replicated database with this name, if one of these replicas has it."""
        for peer in peers:
            for row in self.sql.rows(login, peer.address, statements.DATABASE_ENGINES):
                path = statements.path_of(row["engine_full"])
                if row["name"] == name and row["engine"] == "Replicated" and path:
                    return {"name": name, "uuid": row["uuid"], "path": path}
        return None

    def create(self, login: Login, peer: Peer, database: Row | None) -> None:
        if database is None:
            return
        path = database["path"] or f"/clickhouse/databases/{database['uuid']}"
        statement = statements.create_database(database["name"], database["uuid"], path)
        self.sql.run(login, peer.address, statement)

    def rename(self, login: Login, peer: Peer, name: str, new_name: str) -> None:
        statement = sharing_statements.rename_database(name, new_name)
        try:
            self.sql.run(login, peer.address, statement, dict(sharing_statements.DESPITE_VIEWS))
        except SqlError as error:
            raise NotShareableError(str(error)) from error

    def drop_here(self, login: Login, peer: Peer, name: str) -> None:
        statement = statements.drop_database(name)
        self.sql.run(login, peer.address, statement, dict(sharing_statements.DESPITE_VIEWS))

    def is_busy(self, login: Login, peer: Peer) -> bool:
        """A query that started before the original was renamed may still write to it."""
        [row] = self.sql.rows(login, peer.address, sharing_statements.RUNNING)
        return bool(row["queries"])

    def tables(self, login: Login, peer: Peer, database: str) -> list[Row]:
        return self.sql.rows(login, peer.address, sharing_statements.tables_of(database))

    def dropped(
        self, login: Login, rid: str, known: Mapping[str, str], survivors: Sequence[Peer]
    ) -> list[str]:
        """Databases that were dropped on a replica, among those that it no longer has.

        `DROP DATABASE` removes the replica from the database in Keeper. A replica that lost its
        volume is still registered there.
        """
        for survivor in survivors:
            try:
                there = self.sql.rows(login, survivor.address, statements.DATABASE_ENGINES)
                registered = self.sql.rows(login, survivor.address, statements.registered_in(rid))
            except SqlError:
                continue
            same = {row["name"] for row in there if known.get(row["name"]) == row["uuid"]}
            return sorted(same - {row["name"] for row in registered})
        return []

    def drop(self, login: Login, names: Iterable[str], survivors: Sequence[Peer]) -> None:
        """Subject to the usual size limits for DROP."""
        if not survivors:
            raise SqlError("no other replica responds")
        for name in names:
            statement = sharing_statements.drop_everywhere(name)
            self.sql.run(login, survivors[0].address, statement)


def check_definitions(tables: Iterable[Row]) -> None:
    for table in tables:
        name, engine = table["name"], table["engine"]
        if HIDDEN in table["definition"]:
            raise NotShareableError(f"ClickHouse does not reveal the secret in {name}")
        if engine.startswith("Replicated"):
            raise NotShareableError(f"table {name} has its own replicas")
        holds_rows = table["total"] and engine not in WITHOUT_ROWS
        if holds_rows and not engine.endswith("MergeTree"):
            raise NotShareableError(
                f"table {name} with engine {engine} does not replicate its rows"
            )
        if name.endswith(sharing_statements.MOVING):
            raise NotShareableError(
                f"moving table {name} was interrupted: compare its rows with the shared"
                " database, then drop it"
            )


def definitions_of(tables: Iterable[Row]) -> list[str]:
    """Without the inner tables, which materialized views create themselves."""
    return [
        sharing_statements.replicated(table["definition"])
        for table in tables
        if not table["name"].startswith(".")
    ]


def targets_of(tables: Sequence[Row], new: Sequence[Row]) -> dict[str, str]:
    """Maps each table to the one that receives its rows. Inner tables are named after the UUID of
    their view."""
    new_ids = {table["name"]: table["uuid"] for table in new}
    inner = sharing_statements.INNER
    views = {
        f"{inner}{table['uuid']}": f"{inner}{new_ids[table['name']]}"
        for table in tables
        if table["engine"] == "MaterializedView" and table["name"] in new_ids
    }
    names = [str(table["name"]) for table in tables]
    return {name: views.get(name, name) for name in names}
