"""Drops the objects of a client, so that the next script finds none."""

from __future__ import annotations

from tests.differential.comparison import Ask

OBJECTS = """
SELECT statement FROM (
    SELECT 0 AS turn, 'ATTACH TABLE default.' || table AS statement FROM system.detached_tables
    WHERE database = 'default' AND startsWith(table, '{client}_')
    UNION ALL
    SELECT 1, 'DROP TABLE default.' || table FROM system.detached_tables
    WHERE database = 'default' AND startsWith(table, '{client}_')
    UNION ALL
    SELECT if(engine LIKE '%Tree' OR engine LIKE '%Log', 3, 2),
        'DROP ' || if(engine = 'Dictionary', 'DICTIONARY', 'TABLE') || ' default.' || name
    FROM system.tables WHERE database = 'default' AND startsWith(name, '{client}_')
    UNION ALL
    SELECT 4, 'DROP DATABASE IF EXISTS `' || name || '`' FROM system.databases
    WHERE position(name, '{client}_') > 0
    UNION ALL
    SELECT 5, 'DROP USER ' || name FROM system.users WHERE startsWith(name, '{client}_')
    UNION ALL
    SELECT 5, 'DROP ROLE ' || name FROM system.roles WHERE startsWith(name, '{client}_')
    UNION ALL
    SELECT 5, 'DROP FUNCTION ' || name FROM system.functions WHERE startsWith(name, '{client}_')
) ORDER BY turn
"""


def drop_objects(ask: Ask, client: str, everywhere: str = "") -> None:
    """`everywhere` follows DROP DATABASE."""
    listed = ask(OBJECTS.format(client=client))
    for statement in [] if listed.failed else listed.text.splitlines():
        ask(statement + everywhere * statement.startswith("DROP DATABASE"))
