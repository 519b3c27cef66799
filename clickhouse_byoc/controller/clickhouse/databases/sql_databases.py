"""SQL operations on replicas: check their state, join, leave, and verify data before removal."""

from collections.abc import Callable, Mapping, Sequence
from contextlib import AbstractContextManager, suppress
from datetime import datetime, timedelta

from clickhouse_byoc.common.redaction import redacted
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.warehouse_data import DataSize
from clickhouse_byoc.controller.clickhouse import client_moves
from clickhouse_byoc.controller.clickhouse.activity import (
    quiesce_replica,
    replica_activity,
    resume_replica,
    unchanged_for,
)
from clickhouse_byoc.controller.clickhouse.cache_warming import start_warm_up
from clickhouse_byoc.controller.clickhouse.databases.copying import DatabaseCopier
from clickhouse_byoc.controller.clickhouse.databases.following import DatabaseFollower
from clickhouse_byoc.controller.clickhouse.databases.sharing import (
    DatabaseSharing,
    await_tables,
    original_name,
)
from clickhouse_byoc.controller.clickhouse.log_pointers import LogPointers
from clickhouse_byoc.controller.clickhouse.replica_inventory import ReplicaInventory
from clickhouse_byoc.controller.clickhouse.sql_client import RejectedError, Row, Sql, SqlError
from clickhouse_byoc.controller.clickhouse.system_log_copying import LogCopier
from clickhouse_byoc.controller.clickhouse.takeover import Successor
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.controller.databases import ProbeRefusedError, Refusal, ReplicaActivity
from clickhouse_byoc.controller.keeper_recovery.keeper_client import KeeperSession, keeper_session
from clickhouse_byoc.controller.seeding.checks import SeedChecks
from clickhouse_byoc.scaling.copying import Contents, Work
from clickhouse_byoc.scaling.database_catalog import IN_TRANSIT, Catalog, Names, QueuedStatements
from clickhouse_byoc.scaling.placement import Takeover
from clickhouse_byoc.scaling.replicas import DatabaseChanges, Probe
from clickhouse_byoc.scaling.seeds import Doubt, Sharing
from clickhouse_byoc.warehouses.server import copy_statements, statements, warm_up
from clickhouse_byoc.warehouses.server.faults import (
    FAULTS,
    HAS_TEXT_LOG,
    STALLED_DATABASES,
    describe_fault,
)
from clickhouse_byoc.warehouses.server.inventory import Check, describe
from clickhouse_byoc.warehouses.server.sharing_plan import NotShareableError, NotYetError
from clickhouse_byoc.warehouses.server.statements import DEFAULT_DATABASE, is_for_broken_tables
from clickhouse_byoc.warehouses.server.write_check import MIN_FREE_BYTES

QUIET_PERIOD = timedelta(seconds=5)
"""A database is shared once its schema has not changed for this long."""


class SqlDatabases:
    def __init__(
        self,
        sql: Sql,
        calm: timedelta = QUIET_PERIOD,
        open_keeper: Callable[[str], AbstractContextManager[KeeperSession]] = keeper_session,
    ) -> None:
        self.open_keeper = open_keeper
        self.sql = sql
        self.calm = calm
        self.carrier = LogCopier(sql=sql)
        self.databases = DatabaseCopier(sql=sql)
        self.log_pointers = LogPointers(sql=sql)

    def forget(self, peer: Peer) -> None:
        """There is no cache to clear."""

    def probe(self, login: Login, warehouse: Warehouse, peer: Peer) -> Probe | None:
        try:
            rows = self.sql.rows(login, peer.address, statements.PROBE)
        except RejectedError as error:
            raise ProbeRefusedError(f"its probe fails: {redacted(str(error))}") from error
        except SqlError:  # a replica without a probe counts as not responding
            return None
        if not rows:
            raise ProbeRefusedError("its probe returns nothing, as with a row policy for all users")
        row = rows[0]
        identity = statements.database_uuid(warehouse, DEFAULT_DATABASE)
        replicated, local = row["databases"]
        mine = dict(replicated)
        expired_databases, incomplete = row["database_replicas"]
        readonly_in, expired_tables, delay_s = row["tables"]
        stopped = set(row["inactive"]) - set(incomplete)
        queue, late_parts, failing_parts, overdue_parts = row["queue"]
        user_queries, sub_queries, oldest_s, warm_ups = row["queries"]
        keeper_lost = expired_tables + expired_databases > 0
        return Probe(
            joined=mine.get(DEFAULT_DATABASE) == identity,
            databases=tuple(sorted(mine.items())),
            local_databases=tuple(local),
            incomplete_databases=tuple(sorted({*incomplete, *row["inactive"]})),
            stopped_databases=tuple(sorted(stopped)),
            broken_tables_in=tuple(row["broken"]),
            readonly_tables=sum(database not in stopped for database in readonly_in),
            stalled_tables=() if keeper_lost else self.log_pointers.stalled_tables(login, peer),
            delay=timedelta(seconds=delay_s),
            queue=max(queue - row["merges"], 0),
            late_parts=late_parts,
            failing_parts=failing_parts,
            overdue_parts=overdue_parts,
            user_queries=user_queries,
            sub_queries=sub_queries,
            oldest_query=timedelta(seconds=oldest_s),
            backups=row["backups"],
            warming=warm_ups > 0,
            keeper_lost=keeper_lost,
            volume_full=row["free_bytes"] < MIN_FREE_BYTES,
            version=row["version"],
        )

    def faults(self, login: Login, peer: Peer) -> Sequence[str]:
        rows = self.sql.rows(login, peer.address, FAULTS)
        if self.sql.rows(login, peer.address, HAS_TEXT_LOG):  # a new server has none yet
            rows = [*rows, *self.sql.rows(login, peer.address, STALLED_DATABASES)]
        where = " (run KILL, CREATE and DROP on a service that writes)" if peer.read_only else ""
        return [describe_fault(row, peer.service, peer.rid) + where for row in rows]

    def contents(self, login: Login, peer: Peer) -> Contents:
        return replica_contents(self.sql, login, peer)

    def written_since(self, login: Login, peer: Peer, since: datetime) -> DataSize:
        [row] = self.sql.rows(login, peer.address, copy_statements.written_since(since))
        return DataSize(**row)

    def work(
        self, login: Login, peer: Peer, now: datetime, previous: datetime, overdue_after: timedelta
    ) -> Work:
        return replica_work(self.sql, login, peer, now, previous, overdue_after)

    def names(self, login: Login, peer: Peer) -> Names:
        return DatabaseFollower(sql=self.sql, login=login).names(peer)

    def engines(self, login: Login, peer: Peer) -> list[Row]:
        return self.sql.rows(login, peer.address, statements.DATABASE_ENGINES)

    def join(
        self,
        login: Login,
        warehouse: Warehouse,
        peer: Peer,
        others: Sequence[Peer],
        catalog: Catalog | None = None,
    ) -> None:
        """Create the databases of the warehouse on a replica. It creates their tables itself."""
        own = {row["name"]: row for row in self.engines(login, peer)}
        self.remove_default_database(login, peer, own.get(DEFAULT_DATABASE))
        self.sql.run(login, peer.address, statements.create_default(warehouse))
        has = self.names(login, peer)
        for row in self.replicated_databases(login, others):
            name = (catalog or Catalog()).name_of(row["uuid"], row["name"])
            if name is None or name.endswith(IN_TRANSIT):
                continue
            if row["uuid"] not in has and name not in (*own, DEFAULT_DATABASE):
                statement = statements.create_database(name, row["uuid"], row["path"], row["shard"])
                self.sql.run(login, peer.address, statement)
        await_tables(self.sql, login, peer, self.names(login, peer).values())

    def remove_default_database(self, login: Login, peer: Peer, found: Row | None) -> None:
        """Drops the ordinary database `default`, which a server creates when it first starts."""
        if found is None or found["engine"] == "Replicated":
            return
        if found["default_tables"]:
            raise SqlError(
                f"replica {peer.rid} has tables in a database `default` with engine"
                f" {found['engine']}: move them to another database, because `default` belongs"
                " to the warehouse"
            )
        self.sql.run(login, peer.address, statements.drop_database(DEFAULT_DATABASE))

    def replicated_databases(self, login: Login, others: Sequence[Peer]) -> list[Row]:
        """Returns the databases that any other replica has, without duplicates."""
        found: dict[str, Row] = {}
        for other in others:
            with suppress(SqlError):  # a replica that lacks a database joins again
                for row in self.engines(login, other):
                    if row["engine"] == "Replicated" and row["path"]:
                        found.setdefault(row["uuid"], row)
        return list(found.values())

    def register_seed(self, login: Login, peer: Peer, source: Peer) -> Doubt | None:
        return SeedChecks(
            sql=self.sql, login=login, replica=peer, source=source
        ).register_databases()

    def verify_seed(self, login: Login, peer: Peer, source: Peer) -> Doubt | None:
        return SeedChecks(sql=self.sql, login=login, replica=peer, source=source).verify()

    def measure_seed(self, login: Login, peer: Peer, source: Peer, since: datetime) -> Sharing:
        return SeedChecks(sql=self.sql, login=login, replica=peer, source=source).measure(since)

    def start_warm_up(
        self, login: Login, peer: Peer, serving: Sequence[Peer], limit: timedelta
    ) -> None:
        start_warm_up(self.sql, login, peer, serving, limit)

    def end_warm_up(self, login: Login, peer: Peer) -> None:
        self.sql.run(login, peer.address, warm_up.END)

    def leave(
        self, login: Login, peer: Peer, survivors: Sequence[Peer], check: Check | None
    ) -> None:
        """Drop this replica's own copies, the default database last.

        Views, queues and other replicas write to a replica without any client. They find tables by
        name, so the databases are renamed before their last check.
        """
        if check is not None and (
            found := self.describe_data_at_risk(login, peer, survivors, check)
        ):
            raise SqlError(f"replica {peer.rid} stays: {found}")
        self.drop_broken_tables(login, peer)
        replica = ReplicaInventory(sql=self.sql, login=login, peer=peer)
        follower = DatabaseFollower(sql=self.sql, login=login)
        names = self.names(login, peer)
        for is_default in (False, True):
            due = {u: name for u, name in names.items() if (name == DEFAULT_DATABASE) == is_default}
            if check is not None and due:
                due = follower.set_aside(peer, due)
                if late := replica.late_writes(check, survivors, set(due.values())):
                    raise SqlError(f"replica {peer.rid} stays: only it has {describe(late)}")
            for name in due.values():
                self.drop_copy(login, peer, name)

    def drop_broken_tables(self, login: Login, peer: Peer) -> None:
        for row in self.engines(login, peer):
            if is_for_broken_tables(row["name"], row["engine"]):
                self.drop_copy(login, peer, row["name"])

    def drop_copy(self, login: Login, peer: Peer, name: str) -> None:
        self.sql.run(login, peer.address, statements.drop_database(name), statements.UNCHECKED_DROP)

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
            f"could not remove replica {rid} from Keeper: {errors or 'no other replica is running'}"
        )

    def evict_by(self, login: Login, rid: str, survivor: Peer) -> None:
        self.sql.run(login, survivor.address, statements.drop_table_replicas(rid))
        for row in self.sql.rows(login, survivor.address, statements.registered_databases(rid)):
            statement = statements.drop_database_replica(row["name"], row["shard"], rid)
            self.sql.run(login, survivor.address, statement)

    def queued_statements(self, login: Login, peer: Peer) -> QueuedStatements:
        return DatabaseFollower(sql=self.sql, login=login).queued_statements(peer)

    def dropped_databases(
        self, login: Login, peer: Peer, vanished: Names, since: datetime, others: Sequence[Peer]
    ) -> Sequence[str]:
        return DatabaseFollower(sql=self.sql, login=login).dropped_databases(
            peer, vanished, since, others
        )

    def follow(self, login: Login, peer: Peer, changes: DatabaseChanges) -> None:
        DatabaseFollower(sql=self.sql, login=login).follow(peer, changes)

    def share(
        self,
        login: Login,
        peer: Peer,
        others: Sequence[Peer],
        names: Sequence[str],
        catalog: Catalog,
    ) -> Mapping[str, Refusal]:
        refused = {}
        for name in names:
            sharing = DatabaseSharing(
                sql=self.sql,
                login=login,
                peers=(peer, *others),
                name=original_name(name),
                catalog=catalog,
                calm=self.calm,
            )
            try:
                sharing.share()
            except (NotYetError, SqlError) as error:
                refused[name] = Refusal(why=str(error), passing=True)
            except NotShareableError as error:
                refused[name] = Refusal(why=str(error))
        return refused

    def databases_to_copy(self, login: Login, source: Peer, target: Peer) -> Sequence[str]:
        return self.databases.objects_to_copy(login, source, target)

    def copy_databases(self, login: Login, source: Peer, target: Peer) -> None:
        self.databases.copy(login, source, target)

    def log_batches_to_copy(self, login: Login, source: Peer, target: Peer) -> int:
        return len(self.carrier.pending_rows(login, source, target).spans)

    def copy_logs(self, login: Login, source: Peer, target: Peer) -> None:
        self.carrier.copy(login, source, target)

    def describe_data_at_risk(
        self, login: Login, peer: Peer, survivors: Sequence[Peer], check: Check
    ) -> str:
        replica = ReplicaInventory(sql=self.sql, login=login, peer=peer)
        try:
            found = replica.findings(check, survivors)
        except SqlError as error:
            return f"its data cannot be checked: {error}"
        if not found:
            return ""
        there = f"byoc sql {peer.service} --replica {peer.rid}"
        return f"only it has {describe(found)}. `{there}` runs statements on it"

    def missing_collections(self, login: Login, peer: Peer, source: Peer) -> str:
        replica = ReplicaInventory(sql=self.sql, login=login, peer=peer)
        return describe(replica.of(source).missing_collections(replica))

    def activity(self, login: Login, peer: Peer, within: timedelta) -> ReplicaActivity | None:
        try:
            return replica_activity(self.sql, login, peer, within)
        except SqlError:  # None means unknown, which is not idle
            return None

    def unchanged_for(self, login: Login, peer: Peer, within: timedelta) -> timedelta:
        try:
            return unchanged_for(self.sql, login, peer, within)
        except SqlError:  # what is unknown counts as a change
            return timedelta(0)

    def close_connections(self, login: Login, peer: Peer) -> None:
        client_moves.close_connections(self.sql, login, peer)

    def close_all_connections(self, login: Login, peer: Peer) -> None:
        client_moves.close_all_connections(self.sql, login, peer)

    def cancel_writes(self, login: Login, peer: Peer, older_than: timedelta) -> None:
        client_moves.cancel_writes(self.sql, login, peer, older_than)

    def take_over(self, login: Login, peer: Peer, takeover: Takeover, keeper: str) -> Sequence[str]:
        return Successor(
            sql=self.sql,
            login=login,
            peer=peer,
            takeover=takeover,
            open_keeper=lambda: self.open_keeper(keeper),
        ).catch_up()

    def running_writes(self, login: Login, peer: Peer) -> Sequence[timedelta]:
        return client_moves.running_writes(self.sql, login, peer)

    def catch_up(self, login: Login, peer: Peer, sources: Sequence[Peer]) -> None:
        client_moves.catch_up(self.sql, login, peer, sources)

    def quiesce(self, login: Login, peer: Peer) -> None:
        quiesce_replica(self.sql, login, peer)

    def resume(self, login: Login, peer: Peer) -> None:
        resume_replica(self.sql, login, peer)


def replica_contents(sql: Sql, login: Login, peer: Peer) -> Contents:
    [row] = sql.rows(login, peer.address, copy_statements.CONTENTS)
    stored, parts = row["stored"]
    return Contents(tables=row["tables"], bytes=stored + row["arriving"], parts=parts)


def replica_work(
    sql: Sql, login: Login, peer: Peer, now: datetime, previous: datetime, overdue_after: timedelta
) -> Work:
    [row] = sql.rows(login, peer.address, copy_statements.work(now, previous, overdue_after))
    overdue, still_overdue = row["overdue"]
    return Work(
        overdue=overdue,
        still_overdue=still_overdue,
        fetched_bytes=row["fetched"],
        merged_bytes=row["merged"],
    )
