"""Verifies that a user dropped a database on one replica, and applies changes to the others."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime

from clickhouse_byoc.controller.clickhouse.sql_client import Row, Sql, SqlError
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.scaling.database_catalog import IN_TRANSIT, Names, QueuedStatements
from clickhouse_byoc.scaling.replicas import DatabaseChanges
from clickhouse_byoc.warehouses.server import change_statements, inventory_statements, statements


@dataclass(frozen=True, kw_only=True)
class DatabaseFollower:
    sql: Sql
    login: Login

    def queued_statements(self, peer: Peer) -> QueuedStatements:
        rows = self.rows(peer, change_statements.queued_statements(peer.rid))
        created = {}
        for row in rows:
            if row["done"] and (found := change_statements.created_database(row["query"])):
                created[found[0]] = (found[1], datetime.fromtimestamp(row["at"], UTC))
        return QueuedStatements(pending=any(row["pending"] for row in rows), created=created)

    def dropped_databases(
        self, peer: Peer, vanished: Names, since: datetime, others: Sequence[Peer]
    ) -> list[str]:
        """Returns the UUIDs that a user dropped on this replica.

        Raises SqlError if that is not known yet. `DROP DATABASE` removes the replica from the
        database in Keeper. A replica that detached it, or lost its volume, is still registered
        there.
        """
        held = {other: self.names(other) for other in others}
        self.sql.run(self.login, peer.address, change_statements.FLUSH_LOGS)
        return [
            uuid
            for uuid, name in vanished.items()
            if self.was_dropped(
                peer, name, since, {other: has[uuid] for other, has in held.items() if uuid in has}
            )
        ]

    def was_dropped(
        self, peer: Peer, name: str, since: datetime, witnesses: Mapping[Peer, str]
    ) -> bool:
        """Returns whether a user dropped the database on this replica. `witnesses` are the replicas
        that still have it, each with the name that it has there."""
        logged = self.rows(peer, change_statements.drop_time(name, since))
        if not witnesses:
            return bool(logged)
        if set(witnesses.values()) != {name}:
            raise SqlError(f"database {name} is being renamed on another replica")
        witness = next(iter(witnesses))
        rows = self.rows(witness, change_statements.REGISTERED)
        registered = next((row["replicas"] for row in rows if row["name"] == name), ())
        if witness.rid not in registered or (logged and peer.rid in registered):
            raise SqlError(f"replica {witness.rid} does not know the replicas of {name} yet")
        if peer.rid in registered:
            return False
        return not (logged and any(self.is_used(one, name, logged[0]["at"]) for one in witnesses))

    def is_used(self, witness: Peer, name: str, since_us: int) -> bool:
        """Returns whether a client has created the database again since then. Such a client may
        reach a replica that still has the old database, which then holds the client's new
        tables."""
        self.sql.run(self.login, witness.address, change_statements.FLUSH_LOGS)
        return bool(self.rows(witness, change_statements.create_time(name, since_us)))

    def follow(self, peer: Peer, changes: DatabaseChanges) -> None:
        """Drops come first, because they free names. All renames go through a private name, which
        also lets two databases swap theirs."""
        for uuid, name in changes:
            if name is None:
                self.drop(peer, uuid)
        renames = {uuid: name for uuid, name in changes if name is not None}
        for uuid, aside in self.set_aside(peer, renames).items():
            self.rename(peer, aside, renames[uuid])

    def drop(self, peer: Peer, uuid: str) -> None:
        for aside in self.set_aside(peer, [uuid]).values():
            statement = statements.drop_database(aside)
            self.sql.run(self.login, peer.address, statement, statements.UNCHECKED_DROP)

    def set_aside(self, peer: Peer, uuids: Collection[str]) -> dict[str, str]:
        """Renames the databases with these UUIDs to names that no client uses, and returns those.

        Statements only take names, and a client can give an ordinary name to another database at
        any time.
        """
        before = self.names(peer) if uuids else {}
        asides = {uuid: uuid + IN_TRANSIT for uuid in uuids if uuid in before}
        renamed: list[str] = []
        try:
            for uuid in (uuid for uuid, aside in asides.items() if before[uuid] != aside):
                self.rename(peer, before[uuid], asides[uuid])
                renamed.append(uuid)
        finally:  # also after an error, another database must not keep such a name
            after = self.names(peer) if renamed else {}
            replaced = [uuid for uuid in renamed if after.get(uuid) != asides[uuid]]
            for uuid in replaced:
                self.rename(peer, asides[uuid], before[uuid])
        for name in map(before.get, replaced):
            raise SqlError(f"a client has just replaced database {name} on replica {peer.rid}")
        return asides

    def rename(self, peer: Peer, name: str, new_name: str) -> None:
        statement = statements.rename_database(name, new_name)
        self.sql.run(self.login, peer.address, statement, statements.DESPITE_VIEWS)

    def names(self, peer: Peer) -> dict[str, str]:
        rows = self.rows(peer, inventory_statements.DATABASES)
        return {row["uuid"]: row["name"] for row in rows if row["engine"] == "Replicated"}

    def rows(self, peer: Peer, statement: str) -> list[Row]:
        return self.sql.rows(self.login, peer.address, statement)
