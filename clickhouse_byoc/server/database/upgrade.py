"""Creates the tables, or brings those of an earlier release up to date."""

from __future__ import annotations

from pathlib import Path
from typing import Any, Literal

from alembic import command
from alembic.config import Config
from sqlalchemy import Connection, DateTime, text

from clickhouse_byoc.server.database.database import Database
from clickhouse_byoc.server.database.tables.base import Moment

FOLDER = Path(__file__).with_name("migrations")
LOCK = 0x62796F63
"""Any number, the same in all servers."""


def upgrade(database: Database) -> None:
    """Servers that start at the same time wait for the first one."""
    with database.writing.begin() as connection:
        if connection.dialect.name == "postgresql":
            connection.execute(text("SELECT pg_advisory_xact_lock(:number)"), {"number": LOCK})
        command.upgrade(configuration(connection), "head")


def configuration(connection: Connection) -> Config:
    config = Config()
    config.set_main_option("script_location", str(FOLDER))
    config.attributes["connection"] = connection
    return config


def render_column_type(kind: str, item: Any, _: object) -> str | Literal[False]:
    """Renders our column types in a new migration."""
    if kind == "type" and isinstance(item, Moment | DateTime):
        return "sa.DateTime(timezone=True)"
    return False
