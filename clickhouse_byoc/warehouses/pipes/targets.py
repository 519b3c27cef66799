"""The tables that get the rows of a bucket pipe. Each has to recognize a block that it has."""

import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any

from clickhouse_byoc.contract.pipes.model import Destination
from clickhouse_byoc.sql.references import Key
from clickhouse_byoc.warehouses.server.sharing_statements import table_in
from clickhouse_byoc.warehouses.server.statements import literal
from clickhouse_byoc.warehouses.server.view_sources import read_query

Row = Mapping[str, Any]
Read = Callable[[str], Sequence[Row]]
"""Returns the rows of a query."""

WINDOWS = {
    "replicated_deduplication_window": (1000, 10_000),
    "replicated_deduplication_window_seconds": (3600, 3600),
}
"""The least value that a pipe accepts, and the one that it sets otherwise."""
HASH_FOLDERS = ("deduplication_hashes", "blocks")
HARMLESS_ENGINES = ("MaterializedView", "Null", "Set", "KeeperMap", "EmbeddedRocksDB")
"""A repeated row changes nothing in these."""
SKIPPING_USERS = """
SELECT coalesce(user_name, role_name, profile_name) AS name FROM system.settings_profile_elements
WHERE setting_name = 'deduplicate_insert' AND value = 'enable' AND name != 'internal' LIMIT 1
"""
"""Selects a user, role or profile for which a window would begin to skip equal inserts."""


def find_targets(read: Read, place: Destination) -> dict[Key, Row]:
    """Returns the destination, and all that its rows reach through materialized views."""
    found: dict[Key, Row] = {}
    wanted = {(place.database, place.table)}
    while wanted:
        rows = read(tables_query(wanted))
        found |= {(row["database"], row["name"]): row for row in rows}
        wanted = {key for row in rows for key in fed_by(row)} - found.keys()
    return found


def find_obstacle(read: Read, tables: Mapping[Key, Row]) -> str:
    """Returns why one of the tables cannot be made to deduplicate; empty if all can."""
    for (database, name), table in tables.items():
        cannot = f"table {database}.{name} would keep rows twice after an interrupted load"
        if table["engine"] in HARMLESS_ENGINES:
            continue
        if not is_replicated(table):
            advice = "Use a table of the MergeTree family, or load from a separate table"
            return f"{cannot}: its engine {table['engine']} does not deduplicate. {advice}"
        if (statement := widening_statement(table)) and (users := read(SKIPPING_USERS)):
            return (
                f"{cannot}. A larger window would also skip equal inserts of {users[0]['name']},"
                f" which has deduplicate_insert = 'enable'. To accept that, run {statement}"
            )
    return ""


def tables_query(keys: Iterable[Key]) -> str:
    pairs = ", ".join(f"({literal(database)}, {literal(name)})" for database, name in keys)
    defaults = ", ".join(map(literal, WINDOWS))
    return f"""
SELECT database, name, engine, engine_full, toString(uuid) AS id,
    if(engine = 'MaterializedView', create_table_query, '') AS definition,
    arrayZip(dependencies_database, dependencies_table) AS views,
    (SELECT mapFromArrays(groupArray(name), groupArray(value))
        FROM system.replicated_merge_tree_settings WHERE name IN ({defaults})) AS defaults
FROM system.tables WHERE (database, name) IN ({pairs})
"""  # noqa: S608 - the names are quoted


def keeper_paths_query(keys: Iterable[Key]) -> str:
    pairs = ", ".join(f"({literal(database)}, {literal(name)})" for database, name in keys)
    return f"SELECT zookeeper_path FROM system.replicas WHERE (database, table) IN ({pairs})"  # noqa: S608


def fed_by(table: Mapping[str, Any]) -> set[Key]:
    """Returns the views on a table, and the target of a view."""
    fed = {(database, name) for database, name in table["views"]}
    if table["definition"]:
        view = read_query(table["definition"])
        if not view.takes_inserts:
            return set()
        fed.add(view.target or (table["database"], f".inner_id.{table['id']}"))
    return fed


def is_replicated(table: Mapping[str, Any]) -> bool:
    return bool(re.fullmatch(r"Replicated\w*MergeTree", table["engine"]))


def widening_statement(table: Mapping[str, Any]) -> str:
    """Returns the ALTER that gives a replicated table a sufficient window; empty if it has one."""
    changes = []
    for name, (least, wanted) in WINDOWS.items():
        own = re.search(rf"\b{name} = '?(\d+)", table["engine_full"])
        if int(own[1] if own else table["defaults"][name]) < least:
            changes.append(f"{name} = {wanted}")
    target = table_in(table["database"], table["name"])
    return f"ALTER TABLE {target} MODIFY SETTING {', '.join(changes)}" if changes else ""
