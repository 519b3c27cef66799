"""Drafts of translated statements, such as CREATE TABLE ... AS SELECT, that were left behind."""

from datetime import timedelta

from clickhouse_byoc.sql.drafts import NEW_TABLE_PREFIX
from clickhouse_byoc.warehouses.server.inventory import qualified_name

ABANDONED_AFTER = timedelta(minutes=15)
"""Between the steps of a statement, no query names its draft for up to about 5 minutes."""
PREFIX = NEW_TABLE_PREFIX.decode()
DRAFTS = f"""
SELECT database, name FROM system.tables WHERE startsWith(name, '{PREFIX}')
    AND database IN (SELECT name FROM system.databases WHERE engine IN ('Replicated', 'Atomic'))
"""  # noqa: S608 - all names are constants
IN_USE = f"""
SELECT arrayJoin(extractAll(query, '{PREFIX}[0-9A-Za-z_]+')) AS name FROM system.processes
"""  # noqa: S608 - all names are constants


def describe_draft(database: str, table: str) -> str:
    """DROP TABLE also drops a view."""
    name = qualified_name(database, table)
    return (
        f"an interrupted statement has left {name}, which may hold the rows of a table that it"
        f" replaced; if you do not need them, run DROP TABLE {name}"
    )
