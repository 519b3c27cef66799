"""Refuses a source that the deployment's servers may not connect to."""

from clickhouse_byoc.contract.destinations import (
    Address,
    Destination,
    check_source,
    destinations_from,
)
from clickhouse_byoc.operations.cluster import Cluster
from clickhouse_byoc.operations.facts import find_facts


def find_destinations(cluster: Cluster) -> tuple[Destination, ...]:
    """Returns the allowed destinations as of the last `byoc up`."""
    return destinations_from(find_facts(cluster))


def check_sources(cluster: Cluster, *sources: Address) -> None:
    """Raises DestinationError. Names are not resolved here: only the cluster's answer counts."""
    destinations = find_destinations(cluster)
    for source in sources:
        check_source(destinations, source)
