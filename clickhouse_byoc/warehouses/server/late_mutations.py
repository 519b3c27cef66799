"""Tables on which a late replica has to fetch the result of a mutation, and the SQL for it.

A replica repeats a mutation itself, which writes only the changed columns. That fails for ever if
a subquery reads a table that is gone, or that only another replica has.
"""

from collections.abc import Collection, Mapping
from typing import NamedTuple

from clickhouse_byoc.warehouses.server.statements import identifier

TIME, SIZE = "prefer_fetch_merged_part_time_threshold", "prefer_fetch_merged_part_size_threshold"
FETCH = f"{TIME} = 3, {SIZE} = 1"
"""These values also distinguish our change from that of a user."""

UNFINISHED = """
SELECT database, table, mutation_id AS id, latest_fail_reason != '' AS fails
FROM system.mutations WHERE NOT is_done AND database != 'system' SETTINGS log_queries = 0
"""
WITH_THRESHOLDS = f"""
SELECT database, name AS table, position(engine_full, '{FETCH}') > 0 AS is_ours FROM system.tables
WHERE engine LIKE 'Replicated%' AND position(engine_full, 'prefer_fetch_merged_part') > 0
SETTINGS log_queries = 0
"""  # noqa: S608 - all names are constants


class Table(NamedTuple):
    database: str
    name: str

    def __str__(self) -> str:
        return f"{identifier(self.database)}.{identifier(self.name)}"


class Mutation(NamedTuple):
    table: Table
    id: str


Unfinished = Mapping[Mutation, bool]
"""Maps each unfinished mutation of one replica to whether it fails."""


def tables_to_fetch(replicas: Collection[Unfinished]) -> set[Table]:
    """Returns the tables with a mutation that fails on one replica and has finished on another."""
    failing = {mutation for each in replicas for mutation, fails in each.items() if fails}
    return {each.table for each in failing if any(each not in other for other in replicas)}


def fetch_results(table: Table) -> str:
    return f"ALTER TABLE {table} MODIFY SETTING {FETCH}"


def repeat_mutations(table: Table) -> str:
    return f"ALTER TABLE {table} RESET SETTING {TIME}, {SIZE}"
