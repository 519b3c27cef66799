"""Conditions of a service about its inserts."""

from clickhouse_byoc.contract.model import Service
from clickhouse_byoc.contract.service_status import ServiceStatus
from clickhouse_byoc.scaling.replicas import ObservedReplicas, PodPhase
from clickhouse_byoc.warehouses.lifecycle.status import Condition
from clickhouse_byoc.warehouses.server.zone_safety import quorum_of


def write_conditions(status: ServiceStatus) -> list[Condition]:
    """Returns a condition only if the write check has recorded a failure."""
    failure = status.write_failure
    if not failure:
        return []
    return [Condition(type="Writable", holds=False, reason=failure.reason, message=failure.message)]


def zone_condition(service: Service, seen: ObservedReplicas, others: int) -> Condition:
    """`others` counts the serving replicas of the warehouse's other services. Any of them, and any
    that is being replaced, may be in the zone of the replica that takes an insert."""
    running = (each for each in seen.replicas if each.pod is PodPhase.READY)
    replaced = sum(each.spec_hash != seen.wanted.spec_hash for each in running)
    if quorum_of(service) > 1 + replaced + others:
        return Condition(type="ZoneSafe", holds=True, reason="OneReplicaInEachZone")
    risk = "An insert may be confirmed within one zone"
    message = f"{risk} until the old replicas are replaced."
    if not replaced:
        message = (
            f"{risk}, because replicas of other services count too. Raise insert_quorum to"
            f" {others + 2} in this service's query settings, or stop the other services."
        )
    reason = "Replacing" if replaced else "OtherServices"
    return Condition(type="ZoneSafe", holds=False, reason=reason, message=message)
