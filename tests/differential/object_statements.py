"""Statements about databases, views, dictionaries, users and functions.

A function yields nothing where it does not apply.
"""

from __future__ import annotations

from collections.abc import Iterator

from tests.differential.model import Habit, Model, Reader
from tests.differential.script import Address
from tests.differential.table_statements import create_table

EVERYWHERE = " ON CLUSTER 'all_groups.default'"
MAX_READERS = 4


def create_first_database(model: Model) -> Iterator[str]:
    if Habit.DATABASES not in model.habits and model.one_in(3):
        model.databases.append("default")
        return
    model.databases.append(name := model.new_name("d"))
    translated = model.address is not Address.INSIDE and Habit.DATABASES in model.habits
    translated = translated and model.one_in(2)
    yield f"CREATE DATABASE {name}" + ("" if translated else f"{EVERYWHERE} ENGINE = Replicated")


def change_database(model: Model) -> Iterator[str]:
    """Creates one, drops and creates it again, renames it, or puts one in another's place."""
    name = model.pick(model.databases)
    others = [other for other in model.databases if other != name]
    match model.pick(("reset", "reset", "rename", "replace")):
        case "reset":
            yield from drop_database(model, name)
            yield from create_database(model, name)
        case "rename":
            yield from rename_database(model, name, model.new_name("d"))
        case "replace" if others:
            yield from drop_database(model, name)
            yield from rename_database(model, others[0], name)
        case _:
            yield from create_database(model, model.new_name("d"))


def create_database(model: Model, name: str) -> Iterator[str]:
    model.databases.append(name)
    yield f"CREATE DATABASE {model.pick(('', 'IF NOT EXISTS '))}{name}{model.on_cluster()}"
    yield from create_table(model, name)


def drop_database(model: Model, name: str) -> Iterator[str]:
    model.databases.remove(name)
    model.tables = [table for table in model.tables if table.database != name]
    model.readers = [each for each in model.readers if not each.name.startswith(f"{name}.")]
    yield f"DROP DATABASE {name}{model.on_cluster()}{model.pick(('', ' SYNC'))}"


def rename_database(model: Model, name: str, new_name: str) -> Iterator[str]:
    """Definitions of views and dictionaries would keep the old name."""
    for reader in [each for each in model.readers if each.name.startswith(f"{name}.")]:
        model.readers.remove(reader)
        yield f"DROP {reader.kind} {reader.name}"
    model.databases[model.databases.index(name)] = new_name
    for table in model.tables:
        table.database = new_name if table.database == name else table.database
    yield f"RENAME DATABASE {name} TO {new_name}"


def create_reader(model: Model) -> Iterator[str]:
    if Habit.VIEWS not in model.habits or not model.usable() or len(model.readers) >= MAX_READERS:
        return
    source = model.pick(model.usable())
    name = f"{source.database}.{model.new_name('v', source.database)}"
    head = f"{name}{model.on_cluster()}"
    rows = f"SELECT id, n + {next(model.numbers)} AS n FROM {source}"
    # A target feeds no view, and keeps every row: the order of blocks is not defined.
    targets = [
        table
        for table in model.movable()
        if table.database == source.database and table is not source and not table.replaces
    ]
    kind, tables = "VIEW", (source,)
    match model.pick(("view", "inner table", "target", "dictionary")):
        case "view":
            tables = tables if model.one_in(2) else ()
            sums = f"SELECT id % 10 AS k, sum(n) AS n FROM {source.final} GROUP BY k"
            yield f"CREATE VIEW {head} AS {sums}"
        case "target" if targets:
            tables = (source, model.pick(targets))
            yield f"CREATE MATERIALIZED VIEW {head} TO {tables[1]} AS {rows}"
        case "dictionary":
            kind = "DICTIONARY"
            query = f"SELECT id, max(n) AS m FROM {source.final} GROUP BY id"
            login = f"USER '{model.client}_reader' PASSWORD 'Secret-1'"
            yield f"CREATE USER IF NOT EXISTS {model.client}_reader IDENTIFIED BY 'Secret-1'"
            yield f"GRANT SELECT ON {source} TO {model.client}_reader"
            yield (
                f"CREATE DICTIONARY {head} (id UInt64, m UInt64) PRIMARY KEY id"
                f" SOURCE(CLICKHOUSE(QUERY '{query}' {login})) LAYOUT(HASHED()) LIFETIME(0)"
            )
        case _:
            engine = "MergeTree" if Habit.ENGINES in model.habits else "ReplicatedMergeTree"
            yield f"CREATE MATERIALIZED VIEW {head} ENGINE = {engine} ORDER BY id AS {rows}"
    model.readers.append(Reader(kind=kind, name=name, tables=tables))


def drop_reader(model: Model) -> Iterator[str]:
    if model.readers:
        reader = model.readers.pop(model.pick(range(len(model.readers))))
        yield f"DROP {reader.kind} {reader.name}{model.on_cluster()}"


def change_access(model: Model) -> Iterator[str]:
    if Habit.USERS not in model.habits:
        return
    if len(model.grantees) < 2:
        kind, name = model.pick(("USER", "ROLE")), model.new_name("u")
        model.grantees[name] = kind
        password = f" IDENTIFIED BY 'Secret-of-{name}'" if kind == "USER" else ""
        yield f"CREATE {kind} {name}{model.on_cluster()}{password}"
    name = model.pick(list(model.grantees))
    kind = model.grantees[name]
    roles = [other for other, its in model.grantees.items() if its == "ROLE" and kind == "USER"]
    place = model.pick([*map(str, model.tables), *(f"{each}.*" for each in model.databases)])
    match model.pick(("grant", "grant", "revoke", "role", "settings", "rename", "drop")):
        case "revoke":
            yield f"REVOKE SELECT ON {place} FROM {name}"
        case "role" if roles:
            yield f"GRANT {roles[0]} TO {name}"
        case "settings":
            yield f"ALTER {kind} {name} SETTINGS max_result_rows = {next(model.numbers)}"
        case "rename":
            model.grantees[new_name := model.new_name("u")] = model.grantees.pop(name)
            yield f"ALTER {kind} {name} RENAME TO {new_name}"
        case "drop":
            yield f"DROP {model.grantees.pop(name)} {name}"
        case _:
            yield f"GRANT {model.pick(('SELECT', 'SELECT, INSERT'))} ON {place} TO {name}"


def change_function(model: Model) -> Iterator[str]:
    if Habit.USERS not in model.habits:
        return
    if model.functions and model.one_in(2):
        yield f"DROP FUNCTION {model.functions.pop()}{model.on_cluster()}"
        return
    model.functions = model.functions or [model.new_name("f")]
    name = f"{model.functions[0]}{model.on_cluster()}"
    yield f"CREATE OR REPLACE FUNCTION {name} AS (x) -> x + {next(model.numbers)}"
