"""A warehouse gets buckets of its own only when it is created."""

from collections.abc import Iterator, Sequence

from clickhouse_byoc.infra.config.problem import Problem
from clickhouse_byoc.infra.fixed.deletions import WAREHOUSE
from clickhouse_byoc.infra.fixed.refusal import problem
from clickhouse_byoc.infra.fixed.state import (
    STACK,
    Resource,
    first_values,
    of_type,
    text_at,
    values_of,
)


def late_separations(resources: Sequence[Resource], listed: Sequence[str]) -> Iterator[Problem]:
    """Reports existing warehouses that are newly listed: they would silently keep the shared
    identity. A name that an earlier release accepted may stay in the list."""
    added = set(listed) - set(first_values(resources, STACK).get("warehouses") or ())
    for warehouse in map(values_of, of_type(resources, WAREHOUSE)):
        name = text_at(warehouse, "metadata", "name")
        if name in added and not text_at(warehouse, "spec", "serviceAccount"):
            wrong = "exists already, and its data cannot move to other buckets"
            right = "List a new warehouse, and copy the tables into it"
            yield problem("storage.warehouseBuckets", name, wrong, right)
