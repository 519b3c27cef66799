"""Drops the patch parts of lightweight updates once all replicas have applied them.

The servers' own cleanup is turned off, because it looks at one replica only.
"""

import asyncio
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import timedelta
from itertools import groupby

import structlog

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.model import Service
from clickhouse_byoc.controller.clickhouse.sql_client import RejectedError, Sql
from clickhouse_byoc.controller.cluster import Cluster, Key, Login, Peer
from clickhouse_byoc.controller.keeper_recovery.keeper_client import keeper_session
from clickhouse_byoc.controller.parallel_queries import MapFunction, map_sequentially
from clickhouse_byoc.controller.reconcile.keeper.definitions_copy import serving_address
from clickhouse_byoc.warehouses.server import patch_parts

EVERY = timedelta(seconds=60)

log = structlog.get_logger("patch cleanup")


@dataclass(frozen=True, kw_only=True)
class PatchCleanup:
    cluster: Cluster
    sql: Sql
    namespace: str
    ask: MapFunction = map_sequentially

    def tick(self) -> None:
        by_warehouse: dict[str, list[Service]] = {}
        for service in self.cluster.services(self.namespace):
            if not service.read_only:
                by_warehouse.setdefault(service.warehouse, []).append(service)
        self.ask(self.clean, by_warehouse.values())

    def clean(self, writers: Sequence[Service]) -> None:
        """Asks each replica of the writers, because a database that is not shared may be on only
        one."""
        cluster, peers = self.cluster, self.cluster.peers(writers)
        found = cluster.warehouse(Key(self.namespace, writers[0].warehouse))
        if not peers or found is None or found[0].recovering:
            return
        warehouse = found[0]
        observed = cluster.observe_warehouse(cluster.deployment(), warehouse)
        login, keeper = cluster.login(warehouse), serving_address(warehouse, observed)
        if login is None or keeper is None:
            return
        for peer in peers:
            try:
                drop_unused_patches(self.sql, login, peer, keeper)
            except ClusterError as error:
                log.info("cannot drop patches", replica=peer.rid, error=str(error))


def drop_unused_patches(sql: Sql, login: Login, peer: Peer, keeper: str) -> None:
    rows = sql.rows(login, peer.address, patch_parts.APPLIED_HERE)
    tables = groupby(rows, lambda row: (row["database"], row["table"], row["path"]))
    for (database, table, path), applied in tables:
        holdings = parts_of_replicas(keeper, path)
        for patch in (row["name"] for row in applied):
            if not patch_parts.is_unused(patch, holdings):
                continue
            # DROP PART takes only a name, and users exchange tables.
            named = sql.rows(login, peer.address, patch_parts.path_of_table(database, table))
            if named != [{"path": path}]:
                break
            try:
                sql.run(login, peer.address, patch_parts.drop_patch(database, table, patch))
            except RejectedError as error:  # it is being merged, or has just been dropped
                log.info("patch stays", replica=peer.rid, patch=patch, error=str(error))


def parts_of_replicas(keeper: str, path: str) -> Sequence[Sequence[str]]:
    """Returns the parts of each replica, including those that sleep. A lost replica is left out,
    because it discards its queue and clones another one."""
    with keeper_session(keeper) as session:
        replicas = [f"{path}/replicas/{name}" for name in session.children(f"{path}/replicas")]
        marks = session.get_all([f"{replica}/is_lost" for replica in replicas])
        return [
            session.children(f"{replica}/parts")
            for replica, lost in zip(replicas, marks, strict=True)
            if lost is None or lost.data != b"1"
        ]


async def keep_cleaning(cleanup: PatchCleanup, every: timedelta = EVERY) -> None:
    while True:
        try:
            await asyncio.to_thread(cleanup.tick)
        except ClusterError as error:
            log.warning("cannot look for unused patches", error=str(error))
        except Exception:
            log.exception("unexpected error while dropping patches")
        await asyncio.sleep(every.total_seconds())
