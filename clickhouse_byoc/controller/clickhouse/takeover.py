"""SQL that gives a replica all that was acknowledged to the clients of replicas that are down.

Those cannot be asked, but Keeper has their replication log, their parts and their mutations.
"""

from collections.abc import Callable
from contextlib import AbstractContextManager, suppress
from dataclasses import dataclass

from clickhouse_byoc.controller.clickhouse.sql_client import RejectedError, Row, Sql, SqlError
from clickhouse_byoc.controller.clickhouse.syncing import (
    DATABASES_BEHIND,
    SYNC_SETTINGS,
    TABLES,
    UNREAD_LOGS,
    Table,
    sync_tables,
    table_of,
)
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.controller.keeper_recovery.keeper_client import KeeperSession
from clickhouse_byoc.scaling.placement import Takeover
from clickhouse_byoc.warehouses.server.parts import uncovered_parts
from clickhouse_byoc.warehouses.server.statements import (
    NOT_SET_ASIDE,
    literal,
    sync_database,
)

QUEUE = f"""
SELECT database, table, node_name, source_replica, new_part_name,
    type IN ('GET_PART', 'ATTACH_PART') AS is_part
FROM system.replication_queue WHERE {NOT_SET_ASIDE}
    AND (is_part OR type IN ('DROP_RANGE', 'DROP_PART', 'REPLACE_RANGE'))
"""  # noqa: S608 - all names are constants
UNAPPLIED_MUTATIONS = f"""
SELECT DISTINCT database, table, mutation_id, latest_fail_reason != '' AS fails
FROM system.mutations ARRAY JOIN parts_to_do_names AS part
WHERE NOT is_done AND (database, table) IN ({TABLES})
    AND (database, table, part) IN (SELECT database, table, name FROM system.parts WHERE active)
"""  # noqa: S608 - all names are constants
"""A mutation that only waits for a missing part has changed all rows that a query can see."""


@dataclass(frozen=True, kw_only=True)
class Successor:
    sql: Sql
    login: Login
    peer: Peer
    takeover: Takeover
    open_keeper: Callable[[], AbstractContextManager[KeeperSession]]

    def catch_up(self) -> list[str]:
        """Raises if the replica lacks something that clients have to wait for. Returns what may
        lack changes that are no longer awaited: one broken object must not block all others."""
        behind = (row["name"] for row in self.rows(DATABASES_BEHIND))
        stuck = [name for name in behind if not self.sync_schema(name)]
        unread = self.rows(UNREAD_LOGS)
        broken = {table_of(row) for row in unread if row["is_broken"] and self.takeover.overdue}
        self.sync(sorted({table_of(row) for row in unread} - broken), "PULL")
        incomplete = set(broken)
        if queue := self.rows(QUEUE):
            with self.open_keeper() as keeper:
                for table in sorted({table_of(row) for row in queue} - broken):
                    if not self.fetch(keeper, table, [r for r in queue if table_of(r) == table]):
                        incomplete.add(table)
        if mutations := [r for r in self.rows(UNAPPLIED_MUTATIONS) if table_of(r) not in broken]:
            with self.open_keeper() as keeper:
                for row in mutations:
                    self.check_mutation(keeper, row)
        return [*stuck, *(".".join(table) for table in sorted(incomplete))]

    def sync_schema(self, database: str) -> bool:
        try:
            self.sql.run(self.login, self.peer.address, sync_database(database), SYNC_SETTINGS)
        except RejectedError:  # once overdue, it is named in a warning
            if not self.takeover.overdue:
                raise
            return False
        return True

    def fetch(self, keeper: KeeperSession, table: Table, entries: list[Row]) -> bool:
        """Returns False if it leaves out a part that may have been acknowledged."""
        path, replicas = self.place_in_keeper(table)
        short_of_quorum = keeper.children(f"{path}/quorum/parallel")
        acknowledged = [row for row in entries if row["new_part_name"] not in short_of_quorum]
        awaited = acknowledged
        if self.takeover.overdue:
            parts = {rid: keeper.children(f"{path}/replicas/{rid}/parts") for rid in replicas}

            def is_awaited(entry: Row) -> bool:
                holders = {
                    rid: is_running
                    for rid, is_running in replicas.items()
                    if not uncovered_parts([entry["new_part_name"]], parts[rid])
                }
                return self.takeover.awaits_part(entry["source_replica"], holders)

            awaited = [row for row in acknowledged if not row["is_part"] or is_awaited(row)]
        if awaited:
            with suppress(RejectedError):  # it waits for all entries, so the queue decides
                self.sync([table], "LIGHTWEIGHT")
            left = {row["node_name"] for row in self.rows(QUEUE) if table_of(row) == table}
            if any(row["node_name"] in left for row in awaited):
                raise SqlError(f"replica {self.peer.rid} lacks rows of {'.'.join(table)}")
        return len(awaited) == len(acknowledged)

    def check_mutation(self, keeper: KeeperSession, mutation: Row) -> None:
        """Raises if a source may have finished it. That is unknown for one that was removed."""
        table = table_of(mutation)
        path, _ = self.place_in_keeper(table)
        pointers = [f"{path}/replicas/{rid}/mutation_pointer" for rid in self.takeover.sources]
        if any(
            last.data.decode() >= mutation["mutation_id"] if last else not mutation["fails"]
            for last in keeper.get_all(pointers)
        ):
            name = ".".join(table)
            raise SqlError(f"replica {self.peer.rid} has not finished a mutation of {name}")

    def place_in_keeper(self, table: Table) -> tuple[str, dict[str, bool]]:
        """Returns the table's path, and whether each of its replicas is running."""
        rows = self.rows(
            "SELECT zookeeper_path, replica_is_active FROM system.replicas"  # noqa: S608 - quoted
            f" WHERE database = {literal(table[0])} AND table = {literal(table[1])}"
        )
        if not (rows and rows[0]["replica_is_active"]):
            raise SqlError(f"replica {self.peer.rid} cannot read {'.'.join(table)} in Keeper")
        return rows[0]["zookeeper_path"], rows[0]["replica_is_active"]

    def sync(self, tables: list[Table], mode: str) -> None:
        sync_tables(self.sql, self.login, self.peer, tables, mode, timeout_s=1)

    def rows(self, query: str) -> list[Row]:
        return self.sql.rows(self.login, self.peer.address, query)
