from collections.abc import Iterator
from pathlib import Path

import pytest
from alembic.autogenerate import compare_metadata
from alembic.migration import MigrationContext

from clickhouse_byoc.server.database.database import Database
from clickhouse_byoc.server.database.tables import Table
from clickhouse_byoc.server.database.upgrade import upgrade
from tests.control.server.postgres import new_database


@pytest.fixture(params=["sqlite", "postgresql"])
def database(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Database]:
    if request.param == "sqlite":
        found = Database(f"sqlite:///{tmp_path}/server.db")
        upgrade(found)
    else:
        found = new_database(request.getfixturevalue("postgres"))
    yield found
    found.close()


def test_migrations_create_exactly_the_tables(database: Database) -> None:
    """After a change of the tables, run `python -m tests.control.server.new_migration`."""
    with database.engine.connect() as connection:
        context = MigrationContext.configure(connection, opts={"render_as_batch": True})
        assert compare_metadata(context, Table.metadata) == []
