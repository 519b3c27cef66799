"""Refuses a source that the deployment's servers may not connect to."""

from clickhouse_byoc.contract.destinations import (
    Address,
    Destination,
    check_source,
    destinations_from,
)
from clickhouse_byoc.contract.names import FACTS, SYSTEM_NAMESPACE
from clickhouse_byoc.operations.cluster import CONFIG_MAP, Cluster


def find_destinations(cluster: Cluster) -> tuple[Destination, ...]:
    """As of the last `byoc up`."""
    found = cluster.find(CONFIG_MAP, FACTS, SYSTEM_NAMESPACE) or {}
    return destinations_from(found.get("data") or {})


def check_sources(cluster: Cluster, *sources: Address) -> None:
    """Raises DestinationError. Names are not resolved here: only the cluster's answer counts."""
    destinations = find_destinations(cluster)
    for source in sources:
        check_source(destinations, source)
