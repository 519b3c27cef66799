"""The conditions about inserts, for a pass over a service."""

from clickhouse_byoc.controller.cluster import Cluster, Key
from clickhouse_byoc.warehouses.lifecycle.service import ServiceSeen
from clickhouse_byoc.warehouses.lifecycle.status import Condition, Reported
from clickhouse_byoc.warehouses.lifecycle.write_conditions import write_conditions, zone_condition
from clickhouse_byoc.warehouses.server.zone_safety import needs_own_zones


def insert_conditions(seen: ServiceSeen, reported: Reported, cluster: Cluster) -> list[Condition]:
    service, conditions = seen.service, write_conditions(reported.status)
    if not needs_own_zones(service):
        return conditions
    siblings = cluster.services_of(Key(service.namespace, service.warehouse))
    others = cluster.peers([each for each in siblings if each.name != service.name])
    return [*conditions, zone_condition(service, seen.replicas, len(others))]
