"""Tables that keep a server from starting, and the repairs that let it start.

A server exits if it cannot load one table, and no statement can reach that table afterwards.
"""

import re
from collections.abc import Collection, Iterable

from clickhouse_byoc.scaling.replicas import StartRepair, UnloadableTable
from clickhouse_byoc.sql.statement import Statement, unquote_text
from clickhouse_byoc.warehouses.server.inventory import OUTSIDE_ENGINES, qualified_name

NAME = r"(`(?:[^`\\]|\\.)+`)"
DEFINITION_FILE = r"store/\w{3}/[\w-]{36}/[\w%]+\.sql"
FAILURE = re.compile(
    rf"Load job 'load table .*?' failed: Code: (\d+)\..*?Cannot attach table {NAME}\.{NAME}"
    rf" from metadata file \S*?({DEFINITION_FILE}) from query (.*)"
)
TOO_MANY_BROKEN_PARTS = "231"


def find_unloadable_table(
    log: Iterable[str], shared_databases: Collection[str]
) -> UnloadableTable | None:
    """Takes only names and the code of the error from the log, which can contain users' data."""
    found = next(filter(None, map(FAILURE.search, log)), None)
    if found is None:
        return None
    code, database, table, file, definition = found.groups()
    database, table, repair = unquote_text(database), unquote_text(table), None
    if code == TOO_MANY_BROKEN_PARTS:
        repair = StartRepair.DETACH_BROKEN_PARTS
    elif database in shared_databases and is_stored_outside(definition):
        repair = StartRepair.FORGET_DEFINITION
    return UnloadableTable(
        name=qualified_name(database, table), error_code=code, file=file, repair=repair
    )


def is_stored_outside(definition: str) -> bool:
    """A replica has nothing of such a table but its definition. Views do not count: inserts would
    silently bypass a missing materialized view."""
    statement = Statement.parse(definition.encode())
    if not statement.has_words(0, b"ATTACH", b"TABLE"):
        return False
    if clause := statement.engine():
        return (
            re.fullmatch(OUTSIDE_ENGINES, statement.text_at(clause.stop - 1).decode()) is not None
        )
    return any(  # a table over a table function
        statement.has_words(at, b"AS") and statement.text_at(at + 2) == b"("
        for at in statement.outermost()
    )
