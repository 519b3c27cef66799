"""Condition of a service for databases that exist only on one of its replicas."""

from clickhouse_byoc.scaling.replicas import ObservedReplicas, ReplicaSeen
from clickhouse_byoc.warehouses.lifecycle.status import Condition
from clickhouse_byoc.warehouses.server.sharing_statements import drop_everywhere

WAITS_FOR_QUERIES = "it will be shared once no long queries are running on that replica"


def database_conditions(seen: ObservedReplicas) -> list[Condition]:
    """Returns no condition if every database exists on all replicas."""
    found = [told for replica in seen.replicas for told in local_databases(replica)]
    if not found:
        return []
    return [
        Condition(
            type="DatabasesShared", holds=False, reason="OnOneReplica", message="; ".join(found)
        )
    ]


def local_databases(replica: ReplicaSeen) -> list[str]:
    if replica.probe is None or not replica.staying:
        return []
    before = replica.not_shared
    unshared = [
        f"database {name} exists only on replica {replica.rid}: "
        + (before.why if before and name in before.databases else WAITS_FOR_QUERIES)
        for name in replica.probe.local_databases
    ]
    broken = replica.probe.broken_tables_in
    notices = [*map(broken_tables, broken), *replica.database_plan.notices]
    return [*unshared, *(f"replica {replica.rid}: {notice}" for notice in notices)]


def broken_tables(database: str) -> str:
    return (
        f"ClickHouse moved tables that the warehouse no longer has to the database {database};"
        f" if you do not need them, run {drop_everywhere(database)}"
    )
