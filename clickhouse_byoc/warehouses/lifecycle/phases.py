"""Phase of a service."""

from clickhouse_byoc.contract.service_status import Phase
from clickhouse_byoc.scaling.replicas import ObservedReplicas
from clickhouse_byoc.scaling.selection import capacity, matching_replicas

RESTORE_FAILED = "RestoreFailed"
"""Reason of the condition Ready: the warehouse will never get the data of its backup."""
NEVER_RAN = (None, Phase.PENDING, Phase.CREATING)
ASLEEP = (Phase.STOPPED, Phase.IDLE, Phase.WAKING, Phase.STOPPING)


def running_phase(seen: ObservedReplicas, previous: Phase | None) -> Phase:
    """Phase of a service that should be running."""
    up, wanted = capacity(seen), seen.wanted.replicas
    same = matching_replicas(seen)
    complete = len(same) == wanted == len(seen.replicas)
    if complete and all(replica.up for replica in same):
        return Phase.RUNNING
    if previous in NEVER_RAN:
        return Phase.CREATING
    if previous in ASLEEP and up < wanted:
        return Phase.WAKING
    grown = all(not replica.fresh for replica in same)
    if up == 0 or (complete and grown):
        return Phase.DEGRADED
    return Phase.SCALING
