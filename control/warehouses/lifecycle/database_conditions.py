"""Condition of a service for databases that exist only on one of its replicas."""

from control.scaling.replicas import ObservedReplicas, ReplicaSeen
from control.warehouses.lifecycle.status import Condition

WAITS_FOR_QUERIES = "it will be shared once no queries are running on that replica"


def database_conditions(seen: ObservedReplicas) -> list[Condition]:
    """Empty if every database exists on all replicas."""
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
    return [
        f"database {name} exists only on replica {replica.rid}: "
        + (before.why if before and name in before.databases else WAITS_FOR_QUERIES)
        for name in replica.probe.local_databases
    ]
