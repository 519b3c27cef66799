from collections.abc import Iterator
from pathlib import Path
from uuid import uuid4

import pytest
from alembic import command
from alembic.autogenerate import compare_metadata
from alembic.migration import MigrationContext
from sqlalchemy import delete, select, text

from clickhouse_byoc.server.database.database import Database
from clickhouse_byoc.server.database.tables import Table
from clickhouse_byoc.server.database.tables.base import now
from clickhouse_byoc.server.database.tables.infrastructure import (
    Infrastructure,
    InfrastructureState,
    Run,
)
from clickhouse_byoc.server.database.tables.organization import (
    Activity,
    Invitation,
    Key,
    Member,
    Organization,
)
from clickhouse_byoc.server.database.upgrade import configuration, upgrade
from clickhouse_byoc.server.identity.bootstrap import add_key, bootstrap_organization
from clickhouse_byoc.server.identity.creators import policies_by_login
from tests.server.conftest import PASSWORD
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


def test_earlier_requests_and_creators_are_read_from_the_activities(database: Database) -> None:
    with database.write() as session:
        person = {"email": "ada@acme.example", "person": "Ada", "password": PASSWORD}
        own = bootstrap_organization(session, name="Acme", **person).organization_id
        first = session.scalars(select(Key)).one()
        add_key(session, own, "second")
        second = session.scalars(select(Key).where(Key.name == "second")).one()
        add_key(session, own, "of the command")
        names = ("cloud_provider", "region_id", "account_id", "display_name", "deployment", "stack")
        session.add(
            place := Infrastructure(**dict.fromkeys((*names, "state"), "x"), organization_id=own)
        )
        session.flush()
        session.add(Run(infrastructure_id=place.id, operation="destroy", requested_by="Ada"))
        by = {
            "organization_id": own,
            "actor_kind": "api",
            "actor_id": str(first.id),
            "actor_details": "",
        }
        deletion = {"infrastructure_id": place.id, "after": {"deletesData": True}}
        session.add(Activity(type="byoc_infrastructure_delete", **deletion, **by))
        session.add(Activity(type="key_create", details={"targetKeyId": str(second.id)}, **by))
    with database.writing.begin() as connection:
        for column in (
            "runs.deletes_data",
            "runs.force",
            "keys.created_by",
            "invitations.created_by",
        ):
            connection.execute(text(f"ALTER TABLE {column.replace('.', ' DROP COLUMN ')}"))
        for table in ("locks", "access_endings"):
            connection.execute(text(f"DROP TABLE {table}"))
        command.stamp(configuration(connection), "0004")
        command.upgrade(configuration(connection), "0005")
    with database.read() as session:
        assert session.scalars(select(Run.deletes_data)).all() == [True]
        creators = {each.name: each.created_by for each in session.scalars(select(Key))}
    assert creators == {
        "first key": person["email"],
        "second": person["email"],
        "of the command": None,
    }


def test_the_keys_of_creators_who_are_gone_stop_at_the_upgrade(database: Database) -> None:
    """The first administrator of Old was removed before creators were recorded."""
    with database.write() as session:
        acme, old = (
            bootstrap_organization(
                session, name=name, email=f"ada@{name}.example", person="Ada", password=PASSWORD
            ).organization_id
            for name in ("acme", "old")
        )
        add_key(session, acme, "of the command")
        add_key(session, acme, "of another organization's member", "ada@old.example")
        add_key(session, acme, "of a deleted key", f"key:{uuid4()}")
        session.execute(delete(Member).where(Member.organization_id == old))
        first = session.scalars(select(Key).where(Key.organization_id == old)).one()
        first.name, first.created_by = "old first key", None
        add_key(session, old, "of the old first key", f"key:{first.id}")
        for own, creator in ((acme, "ada@acme.example"), (old, f"key:{first.id}")):
            row = {"email": "new@home.example", "token_hash": creator, "expire_at": now()}
            session.add(Invitation(organization_id=own, created_by=creator, **row))
    with database.writing.begin() as connection:
        connection.execute(text("ALTER TABLE keys DROP COLUMN is_orphaned"))
        command.stamp(configuration(connection), "0005")
        command.upgrade(configuration(connection), "0006")
    with database.read() as session:
        logins = policies_by_login(session, acme) | policies_by_login(session, old)
        keys = session.scalars(select(Key)).all()
        assert session.scalars(select(Invitation.organization_id)).all() == [acme]
    working = {each.name for each in keys if f"key:{each.id}" in logins}
    assert working == {"first key", "of the command", "of a deleted key"}
    assert {each.name for each in keys if not each.is_orphaned} == working


def test_a_database_without_saved_queries_keeps_its_rows(database: Database) -> None:
    with database.write() as session:
        session.add(Organization(name="Acme"))
    with database.writing.begin() as connection:
        connection.execute(text("DROP TABLE saved_queries"))
        command.stamp(configuration(connection), "0003")
        command.upgrade(configuration(connection), "0004")
    with database.read() as session:
        assert [each.name for each in session.scalars(select(Organization))] == ["Acme"]
        assert session.scalar(text("SELECT count(*) FROM saved_queries")) == 0
