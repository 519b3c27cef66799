"""What a client's objects look like on one server, and how two such views differ."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Mapping

from tests.differential.connection import Answer

Ask = Callable[[str], Answer]
Snapshot = Mapping[str, str]
"""Facts by what they are about, such as `rows of shop.orders`."""

OWN = "(startsWith(database, '{0}_') OR database = 'default' AND startsWith({1}, '{0}_'))"
NOT_SYSTEM = "lower({}) NOT IN ('system', 'information_schema')"
SCHEMA = """
SELECT 'database ' || name, '' FROM system.databases WHERE {databases}
UNION ALL
SELECT 'table ' || database || '.' || name,
    concatWithSeparator(' | ', engine, partition_key, sorting_key, as_select, comment)
FROM system.tables WHERE {tables} AND NOT startsWith(name, '.')
UNION ALL
SELECT 'columns of ' || database || '.' || table, arrayStringConcat(arraySort(groupArray(
    concatWithSeparator(' ', toString(position), name, type, default_expression, comment))), ', ')
FROM system.columns WHERE {parts} AND NOT startsWith(table, '.') GROUP BY database, table
UNION ALL
SELECT 'index ' || name || ' of ' || database || '.' || table, type_full || ' ' || expr
FROM system.data_skipping_indices WHERE {parts}
"""
ACCESS = """
SELECT 'user ' || name, toString(auth_type) FROM system.users WHERE startsWith(name, '{client}_')
UNION ALL
SELECT 'role ' || name, '' FROM system.roles WHERE startsWith(name, '{client}_')
UNION ALL
SELECT 'grants of ' || assumeNotNull(coalesce(user_name, role_name)) AS who,
    toString(arraySort(groupArray(toString((access_type, database, table, is_partial_revoke)))))
FROM system.grants WHERE startsWith(who, 'grants of {client}_') GROUP BY who
UNION ALL
SELECT 'roles of ' || assumeNotNull(user_name), toString(arraySort(groupArray(granted_role_name)))
FROM system.role_grants WHERE startsWith(user_name, '{client}_') GROUP BY user_name
UNION ALL
SELECT 'settings of ' || assumeNotNull(coalesce(user_name, role_name)) AS who,
    toString(arraySort(groupArray(toString((setting_name, value)))))
FROM system.settings_profile_elements WHERE startsWith(who, 'settings of {client}_') GROUP BY who
UNION ALL
SELECT 'function ' || name, create_query FROM system.functions WHERE startsWith(name, '{client}_')
"""
ROWS = """
SELECT format('{{}} rows from {{}}, checksum {{}}', count(), min(row), sum(cityHash64(row)))
FROM (SELECT toString(tuple(*)) AS row FROM {table}{final})
"""
UNREADABLE = "unreadable"


def read_schema(ask: Ask, client: str) -> dict[str, str]:
    own = {"tables": OWN.format(client, "name"), "parts": OWN.format(client, "table")}
    return read_definitions(ask, SCHEMA.format(databases=f"startsWith(name, '{client}_')", **own))


def read_definitions(ask: Ask, query: str) -> dict[str, str]:
    facts = read_facts(ask, query)
    return {
        about: without_replication(fact) if about.startswith("table ") else fact
        for about, fact in facts.items()
    }


def read_snapshot(ask: Ask, client: str) -> Snapshot:
    schema = read_schema(ask, client)
    tables = engines_of(schema)
    rows = {f"rows of {name}": read_rows(ask, name, engine) for name, engine in tables.items()}
    return schema | rows | read_facts(ask, ACCESS.format(client=client))


def read_all_databases(ask: Ask) -> Snapshot:
    """Reads the ordinary tables with one query, because it runs after every statement."""
    inside = NOT_SYSTEM.format("database")
    query = SCHEMA.format(databases=NOT_SYSTEM.format("name"), tables=inside, parts=inside)
    facts = read_definitions(ask, query)
    tables = engines_of(facts)
    queries = [
        f"SELECT 'rows of {name}', * FROM ({ROWS.format(table=name, final='')})"
        for name, engine in tables.items()
        if engine == "MergeTree"
    ]
    rows = read_facts(ask, " UNION ALL ".join(queries)) if queries else {}
    for name, engine in tables.items():
        facts[f"rows of {name}"] = rows.get(f"rows of {name}") or read_rows(ask, name, engine)
    return facts


def engines_of(schema: Snapshot) -> dict[str, str]:
    return {
        about.removeprefix("table "): fact.partition(" ")[0]
        for about, fact in schema.items()
        if about.startswith("table ")
    }


def read_facts(ask: Ask, query: str) -> dict[str, str]:
    answer = ask(f"{query} FORMAT JSONCompactEachRow")
    if answer.failed:
        return {UNREADABLE: str(answer)}
    return dict(json.loads(line) for line in answer.text.splitlines())


def read_rows(ask: Ask, table: str, engine: str) -> str:
    if engine == "Dictionary" and (loaded := ask(f"SYSTEM RELOAD DICTIONARY {table}")).failed:
        return loaded.meaning
    final = " FINAL" if engine.startswith("Replacing") else ""
    return ask(ROWS.format(table=table, final=final)).meaning


def without_replication(definition: str) -> str:
    """A warehouse has a MergeTree without keys in place of a log."""
    return re.sub(r"^\w*Log\b", "MergeTree", definition.removeprefix("Replicated"))


def differences(expected: Snapshot, found: Snapshot) -> list[str]:
    assert UNREADABLE not in expected, expected[UNREADABLE]
    if UNREADABLE in found:
        return [f"the system tables cannot be read: {found[UNREADABLE]}"]
    return [
        f"{about}: {shown(found.get(about))}; on one server: {shown(expected.get(about))}"
        for about in sorted(expected.keys() | found.keys())
        if expected.get(about) != found.get(about)
    ]


def shown(fact: str | None) -> str:
    return "missing" if fact is None else fact or "exists"
