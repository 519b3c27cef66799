"""Finds the replicated tables of all replicas, and plans which of their parts to keep."""

from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass

from clickhouse_byoc.controller.cluster import Peer
from clickhouse_byoc.controller.keeper_recovery.workspace import Workspace
from clickhouse_byoc.warehouses.keeper import recovery_statements as sql
from clickhouse_byoc.warehouses.keeper.part_plan import (
    Holding,
    PartPlan,
    absent_from,
    newest_parts,
    plan_parts,
)
from clickhouse_byoc.warehouses.server.statements import BROKEN_SUFFIXES

MAX_PARTS_PER_QUERY = 200


@dataclass(frozen=True, kw_only=True)
class TableReplica:
    peer: Peer
    database: str
    name: str
    uuid: str
    database_uuid: str
    replica_path: str
    engine: str
    definition: str
    """The hash of the table's definition."""
    columns: Mapping[str, str]
    """Types of the columns that parts store, by name."""

    @property
    def table(self) -> str:
        return sql.qualified_name(self.database, self.name)

    def __str__(self) -> str:
        return f"{self.database}.{self.name}"


Replicas = Mapping[str, TableReplica]
"""The replicas of one table, by their ID."""


def find_tables(work: Workspace) -> dict[str, dict[str, TableReplica]]:
    """Returns the replicas of each replicated table, by the table's path in Keeper."""
    tables: dict[str, dict[str, TableReplica]] = defaultdict(dict)
    for peer in work.peers:
        for row in work.rows(peer, sql.REPLICATED_TABLES):
            if row["database"].endswith(BROKEN_SUFFIXES["Atomic"]):
                work.note(
                    f"{row['database']}.{row['name']} on replica {peer.rid}: the primary did not"
                    " have this table, so it was moved aside"
                )
                continue
            tables[row["path"]][peer.rid] = TableReplica(
                peer=peer,
                database=row["database"],
                name=row["name"],
                uuid=row["uuid"],
                database_uuid=row["owner"],
                replica_path=row["replica_path"],
                engine=row["engine"],
                definition=row["definition"],
                columns=dict(row["columns"]),
            )
    return tables


def plan_table(work: Workspace, replicas: Replicas, leaders: Mapping[str, str]) -> PartPlan | None:
    """Plans the recovery of a table, or returns None if no replica that writes has its definition.

    `leaders` names the replica whose definitions count, by the UUID of each database.
    """
    first = next(iter(replicas.values()))
    current = replicas.get(leaders.get(first.database_uuid, ""), first)
    writers = [
        rid
        for rid, each in replicas.items()
        if not each.peer.read_only and each.definition == current.definition
    ]
    if not writers:
        return None
    holdings = {rid: read_holding(work, each, current) for rid, each in replicas.items()}
    newest = newest_parts(holdings)
    deleted = {
        name
        for rid, each in replicas.items()
        for name in formerly_held_parts(work, each, absent_from(holdings[rid], newest))
    }
    return plan_parts(holdings, writers, deleted)


def read_holding(work: Workspace, replica: TableReplica, current: TableReplica) -> Holding:
    peer, names = replica.peer, (replica.database, replica.name)
    work.run(peer, f"SYSTEM WAIT LOADING PARTS {replica.table}")
    parts = work.rows(peer, sql.parts(*names))
    return Holding(
        rows={part["name"]: part["rows"] for part in parts if part["active"]},
        outdated={part["name"] for part in parts if not part["active"]},
        detached=set(work.names(peer, sql.detached_parts(*names))),
        unreadable=set(work.names(peer, sql.unreadable_parts(*names, list(current.columns)))),
    )


def formerly_held_parts(work: Workspace, replica: TableReplica, names: list[str]) -> list[str]:
    """Returns those of the parts that this replica once had. A replica that sleeps still has the
    partitions that were dropped or expired meanwhile."""
    if not names or not work.rows(replica.peer, sql.HAS_PART_LOG):
        return []
    batches = (
        names[at : at + MAX_PARTS_PER_QUERY] for at in range(0, len(names), MAX_PARTS_PER_QUERY)
    )
    statements = (sql.once_held(replica.uuid, batch, work.logs_since) for batch in batches)
    return [name for statement in statements for name in work.names(replica.peer, statement)]
