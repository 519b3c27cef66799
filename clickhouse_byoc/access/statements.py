"""SQL for the database user of a session."""

import hashlib
from collections.abc import Iterable
from datetime import UTC, datetime

from clickhouse_byoc.contract.system_tables import SystemTable
from clickhouse_byoc.warehouses.server.statements import identifier, literal

QUERY_TEXTS = "CHECK GRANT SELECT(query) ON system.processes"
"""Checks whether the current user can read the texts of queries, which contain values of rows."""


def create_user(name: str, password: str, until: datetime) -> str:
    """The server refuses the password after `until`, even while the controller is not running."""
    hashed = hashlib.sha256(password.encode()).hexdigest()
    return (
        f"CREATE USER OR REPLACE {identifier(name)}"
        f" IDENTIFIED WITH sha256_hash BY {literal(hashed)}"
        f" VALID UNTIL '{until.astimezone(UTC):%Y-%m-%dT%H:%M:%SZ}'"
    )


def grant(name: str, tables: Iterable[SystemTable]) -> str:
    """SHOW TABLES makes the rows about tables visible, but not the rows of tables."""
    parts = [f"SELECT{columns_of(table)} ON system.{identifier(table.name)}" for table in tables]
    return f"GRANT {', '.join([*parts, 'SHOW TABLES ON *.*'])} TO {identifier(name)}"


def columns_of(table: SystemTable) -> str:
    return f"({', '.join(map(identifier, table.columns))})" if table.columns else ""


def drop_user(name: str) -> str:
    return f"DROP USER IF EXISTS {identifier(name)}"
