"""Keeps ClickHouse from giving up parts, and blocks the tables that lack some.

Decision 0177 has the reasons.
"""

import threading
from collections.abc import Callable, Collection, Iterable, Mapping
from contextlib import AbstractContextManager
from dataclasses import dataclass, field

from kazoo.security import Permissions

from clickhouse_byoc.controller.clickhouse.missing_parts import read_tables
from clickhouse_byoc.controller.clickhouse.sql_client import Sql
from clickhouse_byoc.controller.cluster import Login
from clickhouse_byoc.controller.keeper_recovery.keeper_client import KeeperSession
from clickhouse_byoc.sql.references import Key
from clickhouse_byoc.warehouses.loss import statements
from clickhouse_byoc.warehouses.loss.blocking import with_views
from clickhouse_byoc.warehouses.loss.record import TableReport

OpenKeeper = Callable[[], AbstractContextManager[KeeperSession]]
Tables = Mapping[str, TableReport]
"""Tables by their UUID."""


@dataclass(kw_only=True)
class TableGuard:
    """The guard of one warehouse. The watch blocks tables, and only the survey opens them."""

    sql: Sql
    open_keeper: OpenKeeper
    keeps_parts: bool
    """False if copies cannot return, so that ClickHouse may as well give their parts up."""
    permissions: dict[str, int] = field(default_factory=dict)
    """What this controller has set or found in Keeper, by node."""
    blocked: set[str] = field(default_factory=set)
    just_blocked: set[str] = field(default_factory=set)
    """Tables that the watch has blocked since the survey began to read."""
    lock: threading.Lock = field(default_factory=threading.Lock)

    def keep_parts(self, tables: Tables) -> None:
        """Forbids ClickHouse to give up parts and inserts of the tables that are new here."""
        with self.lock:
            wanted = dict(giving_up(each, allowed=not self.keeps_parts) for each in tables.values())
            wanted |= map(failing_inserts, tables.values())
            self.permit(
                {node: bits for node, bits in wanted.items() if node not in self.permissions}
            )

    def block(self, login: Login, address: str, uuids: Collection[str]) -> None:
        with self.lock:
            self.just_blocked |= set(uuids)
            if new := set(uuids) - self.blocked:
                found = read_tables(self.sql, login, address)
                tables = {uuid: table for uuid, table in found.items() if uuid in new}
                self.block_reads(login, address, tables, already=())
                self.permit(dict(mutations(each, allowed=False) for each in tables.values()))
                self.blocked |= new

    def settle(
        self,
        login: Login,
        address: str,
        tables: Tables,
        *,
        lacking: Collection[str],
        released: Collection[str],
        may_open: bool,
    ) -> None:
        """Blocks the tables that lack parts, and opens the others. ClickHouse may give up parts of
        the released ones."""
        with self.lock:
            blocked = {u: t for u, t in tables.items() if u in lacking or u in self.just_blocked}
            self.blocked &= set(blocked)
            rows = self.sql.rows(login, address, statements.BLOCKED)
            before = {(row["database"], row["table"]) for row in rows}
            after = self.block_reads(login, address, blocked, already=before)
            self.permit(
                dict(
                    giving_up(table, allowed=uuid in released or not self.keeps_parts)
                    for uuid, table in tables.items()
                )
                | dict(
                    mutations(table, allowed=uuid not in blocked)
                    for uuid, table in tables.items()
                    if may_open or uuid in blocked
                )
            )
            for name in before - after if may_open else ():
                self.sql.run(login, address, statements.allow_reads(*name))

    def block_reads(
        self, login: Login, address: str, tables: Tables, *, already: Collection[Key]
    ) -> set[Key]:
        """Returns the names of the tables, and of the materialized views that show their rows."""

        def block(names: Iterable[Key]) -> None:
            for name in names:
                if name not in already:
                    self.sql.run(login, address, statements.block_reads(*name))

        own = {(each.database, each.table) for each in tables.values()}
        block(own)
        names = with_views(own, self.sql.rows(login, address, statements.VIEWS)) if own else own
        block(names - own)
        return names

    def permit(self, wanted: Mapping[str, int]) -> None:
        if changed := {n: bits for n, bits in wanted.items() if self.permissions.get(n) != bits}:
            with self.open_keeper() as keeper:
                keeper.permit(changed)
            self.permissions |= changed


def giving_up(table: TableReport, *, allowed: bool) -> tuple[str, int]:
    """Returns a node and its permissions. A server gives up a part in one transaction with a change
    of this counter, which nothing else writes."""
    return f"{table.path}/lost_part_count", Permissions.ALL ^ (0 if allowed else Permissions.WRITE)


def failing_inserts(table: TableReport) -> tuple[str, int]:
    """Returns a node and its permissions. Only the controller gives up an insert that waits for its
    quorum: see failed_inserts.py."""
    return f"{table.path}/quorum/failed_parts", Permissions.ALL ^ Permissions.CREATE


def mutations(table: TableReport, *, allowed: bool) -> tuple[str, int]:
    """Returns a node and its permissions. Each mutation begins as a child of this node."""
    return f"{table.path}/mutations", Permissions.ALL ^ (0 if allowed else Permissions.CREATE)
