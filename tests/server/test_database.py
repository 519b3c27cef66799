from collections.abc import Iterator
from pathlib import Path

import pytest
from alembic import command
from alembic.autogenerate import compare_metadata
from alembic.migration import MigrationContext
from sqlalchemy import select, text

from clickhouse_byoc.server.database.database import Database
from clickhouse_byoc.server.database.tables import Table
from clickhouse_byoc.server.database.tables.infrastructure import (
    Infrastructure,
    InfrastructureState,
)
from clickhouse_byoc.server.database.tables.organization import Organization
from clickhouse_byoc.server.database.upgrade import configuration, upgrade
from tests.server.postgres import new_database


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
    """After a change of the tables, run `python -m tests.server.new_migration`."""
    with database.engine.connect() as connection:
        context = MigrationContext.configure(connection, opts={"render_as_batch": True})
        assert compare_metadata(context, Table.metadata) == []


def test_the_stack_file_of_a_ready_infrastructure_counts_as_applied(database: Database) -> None:
    with database.write() as session:
        session.add(organization := Organization(name="Acme"))
        session.flush()
        names = ("cloud_provider", "region_id", "account_id", "display_name", "deployment", "stack")
        for state in (InfrastructureState.READY, InfrastructureState.DEGRADED):
            row = dict.fromkeys((*names, "state"), state) | {"organization_id": organization.id}
            session.add(Infrastructure(**row, stack_file="config: {}"))
    with database.writing.begin() as connection:
        connection.execute(text("ALTER TABLE infrastructures DROP COLUMN applied_stack_file"))
        command.stamp(configuration(connection), "0002")
        command.upgrade(configuration(connection), "0003")
    with database.read() as session:
        applied = {e.state: e.applied_stack_file for e in session.scalars(select(Infrastructure))}
    assert applied == {"infra-ready": "config: {}", "infra-degraded": None}


def test_a_database_without_saved_queries_keeps_its_rows(database: Database) -> None:
    with database.write() as session:
        session.add(Organization(name="Acme"))
    with database.writing.begin() as connection:
        connection.execute(text("DROP TABLE saved_queries"))
        command.stamp(configuration(connection), "0003")
    upgrade(database)
    with database.read() as session:
        assert [each.name for each in session.scalars(select(Organization))] == ["Acme"]
        assert session.scalar(text("SELECT count(*) FROM saved_queries")) == 0
