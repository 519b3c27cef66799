"""SQL operations on replicas: check their state, join, leave, and verify data before removal."""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from datetime import datetime, timedelta

from control.contract.model import Warehouse
from control.controller.clickhouse.activity import quiesce_replica, replica_activity, resume_replica
from control.controller.clickhouse.copy_progress import replica_contents, replica_work
from control.controller.clickhouse.database_copying import DatabaseCarrier
from control.controller.clickhouse.database_sharing import DatabaseSharing, NotShareableError
from control.controller.clickhouse.sql_client import Row, Sql, SqlError
from control.controller.clickhouse.system_log_copying import LogCarrier
from control.controller.cluster import Login, Peer, ReplicaActivity
from control.scaling.copying import Contents, Work
from control.scaling.replicas import Probe
from control.warehouses.server import statements
from control.warehouses.server.parts import uncovered
from control.warehouses.server.statements import DEFAULT_DATABASE, is_for_broken_tables

PartsByTable = Mapping[tuple[str, str], Sequence[str]]

NO_DROP_LIMIT = {"max_table_size_to_drop": 0, "max_partition_size_to_drop": 0}
SHOWN = 3


class SqlDatabases:
    def __init__(self, sql: Sql) -> None:
        self.sql = sql
        self.carrier = LogCarrier(sql=sql)
        self.databases = DatabaseCarrier(sql=sql)
        self.sharing = DatabaseSharing(sql=sql)

    def forget(self, peer: Peer) -> None:
        """There is no cache to clear."""

    def probe(
        self, login: Login, warehouse: Warehouse, peer: Peer, reference: Sequence[str]
    ) -> Probe | None:
        try:
            row = self.sql.rows(login, peer.address, statements.PROBE)[0]
        except SqlError:
            return None
        identity = statements.database_uuid(warehouse, DEFAULT_DATABASE)
        replicated, local = row["databases"]
        mine = dict(replicated)
        expired_databases, incomplete = row["database_replicas"]
        readonly_tables, expired_tables, delay_s, queue = row["tables"]
        user_queries, sub_queries, oldest_s = row["queries"]
        return Probe(
            joined=mine.get(DEFAULT_DATABASE) == identity,
            lacks=tuple(sorted(set(reference) - set(mine))),
            databases=tuple(sorted(mine.items())),
            local_databases=tuple(local),
            incomplete_databases=tuple(incomplete),
            broken_tables_in=tuple(row["broken"]),
            readonly_tables=readonly_tables,
            delay=timedelta(seconds=delay_s),
            queue=max(queue - row["merges"], 0),
            user_queries=user_queries,
            sub_queries=sub_queries,
            oldest_query=timedelta(seconds=oldest_s),
            backups=row["backups"],
            keeper_lost=expired_tables + expired_databases > 0,
            version=row["version"],
        )

    def contents(self, login: Login, peer: Peer) -> Contents:
        return replica_contents(self.sql, login, peer)

    def work(
        self, login: Login, peer: Peer, now: datetime, previous: datetime, overdue_after: timedelta
    ) -> Work:
        return replica_work(self.sql, login, peer, now, previous, overdue_after)

    def names(self, login: Login, peer: Peer) -> Sequence[str]:
        rows = self.engines(login, peer)
        return [row["name"] for row in rows if row["engine"] == "Replicated"]

    def engines(self, login: Login, peer: Peer) -> list[Row]:
        return self.sql.rows(login, peer.address, statements.DATABASE_ENGINES)

    def join(self, login: Login, warehouse: Warehouse, peer: Peer, others: Sequence[Peer]) -> None:
        """Create the databases of the warehouse on a replica. It creates their tables itself."""
        own = {row["name"]: row for row in self.engines(login, peer)}
        self.remove_default_database(login, peer, own.get(DEFAULT_DATABASE))
        self.sql.run(login, peer.address, statements.create_default(warehouse))
        for row in self.replicated(login, others):
            path = statements.path_of(row["engine_full"])
            if row["name"] not in own and row["name"] != DEFAULT_DATABASE and path:
                statement = statements.create_database(row["name"], row["uuid"], path)
                self.sql.run(login, peer.address, statement)
        self.sharing.await_tables(login, peer, self.names(login, peer))

    def remove_default_database(self, login: Login, peer: Peer, found: Row | None) -> None:
        """A server creates an ordinary `default` database when it first starts."""
        if found is None or found["engine"] == "Replicated":
            return
        if found["default_tables"]:
            raise SqlError(
                f"replica {peer.rid} has tables in a database `default` with engine"
                f" {found['engine']}: move them to another database, because `default` belongs"
                " to the warehouse"
            )
        self.sql.run(login, peer.address, statements.drop_database(DEFAULT_DATABASE))

    def replicated(self, login: Login, others: Sequence[Peer]) -> list[Row]:
        """Databases that any other replica has, without duplicates."""
        found: dict[str, Row] = {}
        for other in others:
            with suppress(SqlError):
                for row in self.engines(login, other):
                    if row["engine"] == "Replicated":
                        found.setdefault(row["name"], row)
        return list(found.values())

    def leave(self, login: Login, peer: Peer) -> None:
        """Drop this replica's own copies. The default database comes last, which marks
        completion."""
        self.drop_broken_tables(login, peer)
        names = sorted(self.names(login, peer), key=lambda name: name == DEFAULT_DATABASE)
        self.drop_copies(login, peer, names)

    def drop_broken_tables(self, login: Login, peer: Peer) -> None:
        rows = self.engines(login, peer)
        names = [row["name"] for row in rows if is_for_broken_tables(row["name"], row["engine"])]
        self.drop_copies(login, peer, names)

    def drop_copies(self, login: Login, peer: Peer, names: Sequence[str]) -> None:
        for name in names:
            self.sql.run(login, peer.address, statements.drop_database(name), NO_DROP_LIMIT)

    def evict(self, login: Login, rid: str, survivors: Sequence[Peer]) -> None:
        """Remove the remaining registrations of a stopped replica from Keeper."""
        errors = []
        for survivor in survivors:
            try:
                self.evict_by(login, rid, survivor)
            except SqlError as error:
                errors.append(str(error))
                continue
            return
        raise SqlError(
            f"could not remove replica {rid} from Keeper: {errors or 'no other replica is serving'}"
        )

    def evict_by(self, login: Login, rid: str, survivor: Peer) -> None:
        self.sql.run(login, survivor.address, statements.drop_table_replicas(rid))
        for row in self.sql.rows(login, survivor.address, statements.registered_in(rid)):
            statement = statements.drop_database_replica(row["name"], rid)
            self.sql.run(login, survivor.address, statement)

    def dropped(
        self, login: Login, rid: str, known: Mapping[str, str], survivors: Sequence[Peer]
    ) -> Sequence[str]:
        return self.sharing.dropped(login, rid, known, survivors)

    def drop(self, login: Login, names: Sequence[str], survivors: Sequence[Peer]) -> None:
        self.sharing.drop(login, names, survivors)

    def share(
        self, login: Login, peer: Peer, others: Sequence[Peer], names: Sequence[str]
    ) -> Mapping[str, str]:
        refused = {}
        for name in names:
            try:
                self.sharing.share(login, peer, others, name)
            except NotShareableError as error:
                refused[name] = str(error)
        return refused

    def databases_left(self, login: Login, leaver: Peer, taker: Peer) -> Sequence[str]:
        return self.databases.left(login, leaver, taker)

    def carry_databases(
        self, login: Login, warehouse: Warehouse, leaver: Peer, taker: Peer
    ) -> None:
        self.databases.carry(login, warehouse, leaver, taker)

    def logs_left(self, login: Login, leaver: Peer, taker: Peer) -> int:
        return len(self.carrier.load(login, leaver, taker).spans)

    def carry_logs(self, login: Login, leaver: Peer, taker: Peer) -> None:
        self.carrier.carry(login, leaver, taker)

    def hold_all(
        self, login: Login, rid: str, leaver: Peer | None, survivors: Sequence[Peer]
    ) -> tuple[bool, str]:
        """Whether one other replica has all parts of this one; otherwise, what is missing."""
        if leaver is None:
            return (
                False,
                "the replica does not respond, so it may hold data that no other replica has",
            )
        try:
            local = self.sql.rows(login, leaver.address, statements.LOCAL_TABLES)
            leaving = self.parts(login, leaver)
        except SqlError as error:
            return False, str(error)
        if local:
            names = ", ".join(row["name"] for row in local[:SHOWN])
            return False, f"tables that are not replicated: {names}"
        missing = "no other replica is serving"
        for survivor in survivors:
            try:
                lacking = uncovered_parts(leaving, self.parts(login, survivor))
            except SqlError as error:
                missing = str(error)
                continue
            if not lacking:
                return True, ""
            missing = f"replica {survivor.rid} is missing parts: {', '.join(lacking[:SHOWN])}"
        return False, missing

    def activity(self, login: Login, peer: Peer, within: timedelta) -> ReplicaActivity | None:
        try:
            return replica_activity(self.sql, login, peer, within)
        except SqlError:
            return None

    def quiesce(self, login: Login, peer: Peer) -> None:
        quiesce_replica(self.sql, login, peer)

    def resume(self, login: Login, peer: Peer) -> None:
        resume_replica(self.sql, login, peer)

    def parts(self, login: Login, peer: Peer) -> PartsByTable:
        rows = self.sql.rows(login, peer.address, statements.HELD_PARTS)
        return {(row["database"], row["table"]): row["names"] for row in rows}


def uncovered_parts(leaving: PartsByTable, held: PartsByTable) -> list[str]:
    return [
        f"{database}.{table} {part}"
        for (database, table), parts in leaving.items()
        for part in uncovered(parts, held.get((database, table), ()))
    ]
