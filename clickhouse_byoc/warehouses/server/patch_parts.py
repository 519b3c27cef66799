"""Finds patch parts of lightweight updates that are no longer needed, and drops them with SQL."""

from collections.abc import Collection

from clickhouse_byoc.warehouses.keeper.part_plan import by_partition, is_patch, pending_patches
from clickhouse_byoc.warehouses.server.parts import uncovered_parts
from clickhouse_byoc.warehouses.server.statements import identifier, literal

# A delayed replica may be waiting for a part that only a lost replica has.
APPLIED_HERE = """
SELECT database, table, zookeeper_path AS path, arrayJoin(applied) AS name
FROM (
    SELECT database, table, groupArrayIf(name, patch) AS names,
        groupArrayIf(data_version, patch) AS versions,
        minOrNullIf(data_version, NOT patch) AS oldest,
        arrayFilter((n, version) -> ifNull(version <= oldest, 1), names, versions) AS applied
    FROM (SELECT database, table, name, data_version, startsWith(name, 'patch-') AS patch,
            replaceRegexpOne(partition_id, '^patch-[0-9a-f]+-', '') AS patched
        FROM system.parts WHERE active AND database != 'system')
    GROUP BY database, table, patched HAVING notEmpty(applied)
) AS patches
JOIN (SELECT database, table, zookeeper_path FROM system.replicas
    WHERE is_leader AND NOT is_readonly AND absolute_delay < 60) AS replicas USING (database, table)
ORDER BY ALL FORMAT JSONEachRow
"""
"""Patches that no part of this replica needs. Other replicas may."""


def is_unused(patch: str, holdings: Collection[Collection[str]]) -> bool:
    """`holdings` has the parts that Keeper lists for each replica, including outdated ones.

    A replica that has not fetched the patch yet would wait for it forever, before its next
    mutation. The replica that wrote the patch lists all parts that it changes.
    """
    return bool(holdings) and all(has_applied(patch, parts) for parts in holdings)


def has_applied(patch: str, parts: Collection[str]) -> bool:
    patches = by_partition([patch])
    older = {name for name in parts if not is_patch(name) and pending_patches(name, patches)}
    return not uncovered_parts([patch, *older], set(parts) - older)


def path_of_table(database: str, table: str) -> str:
    return (
        "SELECT zookeeper_path AS path FROM system.replicas"  # noqa: S608 - quoted
        f" WHERE database = {literal(database)} AND table = {literal(table)}"
    )


def drop_patch(database: str, table: str, patch: str) -> str:
    name = f"{identifier(database)}.{identifier(table)}"
    return f"ALTER TABLE {name} DROP PART {literal(patch)} SETTINGS alter_sync = 0"
