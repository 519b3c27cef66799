"""Reads what users have made on a replica, and compares it with the replicas that stay."""

from collections.abc import Callable, Container, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass

from clickhouse_byoc.controller.clickhouse.restrictions import RestrictedError, unrestricted_view
from clickhouse_byoc.controller.clickhouse.sql_client import RejectedError, Row, Sql, SqlError
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.warehouses.server import inventory, inventory_statements
from clickhouse_byoc.warehouses.server.inventory import (
    Check,
    Finding,
    Stored,
    TableSeen,
    qualified_name,
)
from clickhouse_byoc.warehouses.server.statements import identifier

NO_SURVIVOR = Finding(what="its data", way_out="no other replica is serving")


@dataclass(frozen=True, kw_only=True)
class ReplicaInventory:
    """Raises SqlError if the replica does not answer a question, or may hide rows from us."""

    sql: Sql
    login: Login
    peer: Peer

    def findings(self, check: Check, survivors: Sequence[Peer]) -> list[Finding]:
        if check is Check.AWAITED:
            return self.unfetched_parts(survivors)
        with unrestricted_view(self.sql, self.login, self.peer.address):
            return self.own_findings(check, survivors)

    def own_findings(self, check: Check, survivors: Sequence[Peer]) -> list[Finding]:
        match check:
            case Check.DETACHED:
                return self.detached_data(survivors)
            case Check.MEMORY:
                return list(self.data_in_memory())
            case Check.OWN_WRITES:
                return [*self.unreplicated_data(), *self.unfetched_parts(survivors)]
            case _:
                return [
                    *self.detached_data(self.same_service(survivors)),
                    *self.unreplicated_data(),
                    *self.files(),
                    *self.fewest_findings(survivors, self.missing_collections),
                    *self.fewest_findings(survivors, self.missing_databases),
                    *self.fewest_findings(survivors, self.missing_parts),
                ]

    def late_writes(
        self, check: Check, survivors: Sequence[Peer], databases: Container[str]
    ) -> list[Finding]:
        """Returns the part of `findings` that can change without a client, for some databases."""
        if check is not Check.EVERYTHING:
            return self.unfetched_parts(survivors)

        def missing_in_database(other: ReplicaInventory) -> list[Finding]:
            return [one for one in self.missing_parts(other) if one.database in databases]

        with unrestricted_view(self.sql, self.login, self.peer.address):
            return self.fewest_findings(survivors, missing_in_database)

    def data_in_memory(self) -> Iterator[Finding]:
        """Yields the data that exists only in memory. Buffers and asynchronous inserts are safe: a
        server writes them when it stops, if their table exists."""
        self.flush_inserts()
        rows = self.rows(inventory_statements.TABLES)
        transient = {name for name, engine in self.engines().items() if engine == "Memory"}
        for name in sorted(transient & {row["database"] for row in rows}):
            what = f"the tables of database {name}, whose engine is Memory"
            yield Finding(what=what, way_out=f"DROP DATABASE {identifier(name)}")
        yield from inventory.local_rows(
            self.table(row)
            for row in rows
            if row["engine"] in ("Memory", "Buffer") or row["transient"]
        )

    def unreplicated_data(self) -> Iterator[Finding]:
        self.flush_inserts()
        yield from self.waiting_rows()
        yield from inventory.local_rows(self.tables())
        yield from inventory.unknown_databases(self.engines())

    def waiting_rows(self) -> Iterator[Finding]:
        for row in self.rows(inventory_statements.UNSENT):
            name = qualified_name(row["database"], row["table"])
            yield Finding(
                what=f"rows that table {name} has not sent yet",
                way_out=f"SYSTEM FLUSH DISTRIBUTED {name}; to discard them, TRUNCATE TABLE {name}",
                database=row["database"],
            )
        for row in self.rows(inventory_statements.BUFFERED_INSERTS):
            yield Finding(
                what=f"asynchronous inserts into {qualified_name(row['database'], row['table'])}",
                way_out=inventory_statements.FLUSH_INSERTS,
                database=row["database"],
            )

    def flush_inserts(self) -> None:
        with suppress(SqlError):  # the queue may not exist
            self.sql.run(self.login, self.peer.address, inventory_statements.FLUSH_INSERTS)

    def tables(self, database: str | None = None) -> list[TableSeen]:
        """Returns the tables. Buffers come first, because they write to other tables."""

        def list_tables() -> list[Row]:
            rows = self.rows(inventory_statements.TABLES)
            return [row for row in rows if database in (None, row["database"])]

        rows = list_tables()
        buffers = [self.table(row) for row in rows if row["engine"] == "Buffer"]
        others = [row for row in (list_tables() if buffers else rows) if row["engine"] != "Buffer"]
        return [*buffers, *map(self.table, others)]

    def table(self, row: Row) -> TableSeen:
        has_rows = self.has_rows(row)
        return TableSeen(
            database=row["database"], name=row["name"], engine=row["engine"], has_rows=has_rows
        )

    def has_rows(self, row: Row) -> bool | None:
        engine, place = row["engine"], (row["database"], row["name"])
        if inventory.WITHOUT_LOCAL_ROWS.fullmatch(engine):
            return False
        if inventory.COUNTED.fullmatch(engine) and row["total_rows"] is not None:
            return bool(row["total_rows"])
        with suppress(SqlError):  # None means unknown, and keeps the replica
            if engine in inventory.NOT_COUNTED:
                return bool(self.rows(inventory_statements.first_row(*place)))
            if engine == "Buffer":
                if row["total_bytes"]:
                    flush = inventory_statements.flush_buffer(*place)
                    self.sql.run(self.login, self.peer.address, flush)
                return False
        return None

    def detached_data(self, holders: Sequence[Peer]) -> list[Finding]:
        """Returns the detached data that no replica with clients has too."""
        parts, tables = self.detached_parts(), self.detached_tables()
        if not parts and not tables:
            return []
        their_parts: list[Stored] = []
        their_tables: list[Stored] = []
        for other in map(self.of, holders):
            with suppress(SqlError):  # its copies then do not count
                their_parts += other.detached_parts()
                their_tables += other.detached_tables()
        return [
            *inventory.detached_parts(parts, their_parts),
            *inventory.detached_tables(tables, their_tables),
        ]

    def same_service(self, survivors: Sequence[Peer]) -> Sequence[Peer]:
        return [peer for peer in survivors if peer.service == self.peer.service] or survivors

    def detached_parts(self) -> list[Stored]:
        return inventory.detached_by_users(self.rows(inventory_statements.DETACHED_PARTS))

    def detached_tables(self) -> list[Stored]:
        return self.stored_items(inventory_statements.DETACHED_TABLES)

    def files(self) -> Iterator[Finding]:
        if self.rows(inventory_statements.HAS_QUERY_LOG):
            logged = self.rows(inventory_statements.FREEZES)
            yield from inventory.frozen_parts((row["query"], row["table"]) for row in logged)
        for row in self.rows(inventory_statements.USER_FILES):
            way_out = "read it with file(), then delete it with kubectl exec"
            yield Finding(what=f"file {row['path']}", way_out=way_out)

    def fewest_findings(
        self, survivors: Sequence[Peer], compare: Callable[[ReplicaInventory], list[Finding]]
    ) -> list[Finding]:
        """Compares this replica with the survivors. The result is empty if one of them has
        everything."""
        found = [NO_SURVIVOR]
        for survivor in survivors:
            try:
                found = compare(self.of(survivor))
            except SqlError as error:
                found = [Finding(what=NO_SURVIVOR.what, way_out=str(error))]
            if not found:
                break
        return found

    def missing_parts(self, other: ReplicaInventory) -> list[Finding]:
        here, there = (
            one.stored_items(inventory_statements.REPLICATED_PARTS) for one in (self, other)
        )
        return list(inventory.missing_parts(here, there, other.peer.rid))

    def missing_databases(self, other: ReplicaInventory) -> list[Finding]:
        there = {row["uuid"] for row in other.rows(inventory_statements.DATABASES)}
        return [
            Finding(
                what=f"database {row['name']}",
                way_out=f"replica {other.peer.rid} lacks it; if it has another one with this name,"
                " RENAME DATABASE",
            )
            for row in self.rows(inventory_statements.DATABASES)
            if row["engine"] == "Replicated" and row["uuid"] not in there
        ]

    def missing_collections(self, other: ReplicaInventory) -> list[Finding]:
        """Returns the named collections that the other replica lacks.

        Servers of earlier releases keep them on their volume, and do not reveal their values. ON
        CLUSTER does not help: servers that keep them in Keeper race to create the same one.
        """
        here, there = (
            {row["name"] for row in one.rows(inventory_statements.NAMED_COLLECTIONS)}
            for one in (self, other)
        )
        target = other.peer
        return [
            Finding(
                what=f"named collection {name}",
                way_out=f"byoc sql {target.service} --replica {target.rid}"
                f' "CREATE NAMED COLLECTION {name} AS ..."',
            )
            for name in sorted(here - there)
        ]

    def unfetched_parts(self, survivors: Sequence[Peer]) -> list[Finding]:
        """Reports the parts that this replica wrote, if every replica that responds still waits for
        some of them. If none responds, they are unknown."""
        names: list[str] | None = None if survivors else []
        for other in map(self.of, survivors):
            try:
                with unrestricted_view(self.sql, self.login, other.peer.address):
                    rows = other.rows(inventory_statements.tables_awaiting_parts(self.peer.rid))
            except RestrictedError, RejectedError:
                raise
            except SqlError:  # one answer is enough
                continue
            if not (names := [row["name"] for row in rows]):
                break
        if names is None:
            return [Finding(what=NO_SURVIVOR.what, way_out="no other replica answers")]
        way_out = "the others have not fetched them: see their system.replication_queue"
        return [Finding(what=f"parts of {name}", way_out=way_out) for name in names]

    def engines(self) -> dict[str, str]:
        return {row["name"]: row["engine"] for row in self.rows(inventory_statements.DATABASES)}

    def stored_items(self, statement: str) -> list[Stored]:
        return [
            Stored(
                database=row["database"],
                table=row["table"],
                uuid=row["id"],
                parts=tuple(row.get("names", ())),
            )
            for row in self.rows(statement)
        ]

    def of(self, peer: Peer) -> ReplicaInventory:
        return ReplicaInventory(sql=self.sql, login=self.login, peer=peer)

    def rows(self, statement: str) -> list[Row]:
        return self.sql.rows(self.login, self.peer.address, statement)
