"""Who may work on which run, also with several servers on one database."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from pathlib import Path
from uuid import UUID

import pytest
from sqlalchemy import select, update

from clickhouse_byoc.server.database.database import Database
from clickhouse_byoc.server.database.tables.base import now
from clickhouse_byoc.server.database.tables.infrastructure import (
    Infrastructure,
    InfrastructureState,
    Run,
    RunOperation,
    RunState,
)
from clickhouse_byoc.server.database.tables.organization import Organization
from clickhouse_byoc.server.database.upgrade import upgrade
from clickhouse_byoc.server.provisioning.runs.queue import (
    LEASE,
    Lease,
    cancel,
    claim,
    enqueue,
    finish,
    release_dead,
    report,
    requeue,
)
from clickhouse_byoc.server.settings import Provisioning
from tests.server.postgres import new_database

LIMITS = Provisioning(memory_gib=3, run_memory_gib=1, attempts=2)
PLENTY = Provisioning(memory_gib=1000)


@pytest.fixture(params=["sqlite", "postgresql"])
def database(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Database]:
    if request.param == "sqlite":
        found = Database(f"sqlite:///{tmp_path}/server.db")
        upgrade(found)
    else:
        found = new_database(request.getfixturevalue("postgres"))
    yield found
    found.close()


def add(database: Database, *operations: RunOperation) -> UUID:
    with database.write() as session:
        organization = Organization(name="Acme")
        session.add(organization)
        session.flush()
        own = Infrastructure(
            organization_id=organization.id,
            cloud_provider="aws",
            region_id="eu-central-1",
            account_id="111111111111",
            display_name="production",
            state=InfrastructureState.PROVISIONING,
            deployment=str(organization.id),
            stack="production",
        )
        session.add(own)
        session.flush()
        for operation in operations:
            enqueue(session, own, operation, "test")
        return own.id


def state(database: Database, id_: UUID) -> str:
    with database.read() as session:
        return session.get_one(Infrastructure, id_).state


def only_run(database: Database) -> Run:
    with database.read() as session:
        return session.scalars(select(Run)).one()


def silence(database: Database) -> None:
    with database.write() as session:
        session.execute(update(Run).values(heard_at=now() - LEASE - timedelta(seconds=1)))


def test_fifty_runs_wait_for_memory_whoever_asks(database: Database) -> None:
    """Four servers on two machines ask at the same time, again and again."""
    for _ in range(50):
        add(database, RunOperation.UP)
    others = [Database(str(database.url.render_as_string(hide_password=False))) for _ in range(4)]

    def claimed(number: int) -> list[Lease]:
        found = [claim(others[number], LIMITS, f"machine-{number % 2}") for _ in range(6)]
        return [each for each in found if each]

    with ThreadPoolExecutor(4) as threads:
        holds = [hold for found in threads.map(claimed, range(4)) for hold in found]
    assert len({hold.run_id for hold in holds}) == len(holds) == 6
    assert (
        sorted(hold.worker.partition("/")[0] for hold in holds)
        == ["machine-0"] * 3 + ["machine-1"] * 3
    )
    finish(database, holds[0], RunState.SUCCEEDED, {})
    assert claim(database, LIMITS, holds[0].worker.partition("/")[0])
    for each in others:
        each.close()


def test_runs_of_one_stack_follow_each_other(database: Database) -> None:
    id_ = add(database, RunOperation.UP, RunOperation.DESTROY)
    first = claim(database, PLENTY)
    assert first
    assert claim(database, PLENTY) is None
    finish(database, first, RunState.SUCCEEDED, {})
    assert state(database, id_) == InfrastructureState.PROVISIONING
    second = claim(database, PLENTY)
    assert second
    finish(database, second, RunState.SUCCEEDED, {})
    assert state(database, id_) == InfrastructureState.TERMINATED


def test_a_silent_worker_loses_its_run_and_cannot_end_it(database: Database) -> None:
    id_ = add(database, RunOperation.UP)
    dead = claim(database, PLENTY)
    assert dead
    release_dead(database, PLENTY)
    assert only_run(database).state == RunState.RUNNING
    silence(database)
    release_dead(database, PLENTY)
    assert report(database, dead)
    successor = claim(database, PLENTY)
    assert successor
    finish(database, dead, RunState.FAILED, {}, "late")
    assert not report(database, successor, {"stages": []})
    assert (only_run(database).state, only_run(database).attempts) == (RunState.RUNNING, 2)
    assert state(database, id_) == InfrastructureState.PROVISIONING


def test_a_run_that_kills_its_workers_fails(database: Database) -> None:
    id_ = add(database, RunOperation.UP)
    for _ in range(LIMITS.attempts):
        hold = claim(database, LIMITS)
        assert hold
        release_dead(database, LIMITS, hold)
    assert claim(database, LIMITS) is None
    assert only_run(database).error == "The worker process ended unexpectedly 2 times."
    assert state(database, id_) == InfrastructureState.DEGRADED


def test_a_run_that_was_handed_back_does_not_count_as_a_crash(database: Database) -> None:
    add(database, RunOperation.UP)
    for _ in range(5):
        hold = claim(database, LIMITS)
        assert hold
        requeue(database, hold)
    assert only_run(database).attempts == 0


def test_cancelling_asks_the_worker_to_stop_and_drops_what_waits(database: Database) -> None:
    id_ = add(database, RunOperation.UP)
    hold = claim(database, PLENTY)
    assert hold
    assert not report(database, hold)
    with database.write() as session:
        enqueue(session, session.get_one(Infrastructure, id_), RunOperation.UP, "test")
        cancel(session, id_)
    assert report(database, hold)
    finish(database, hold, RunState.CANCELLED, {})
    assert claim(database, PLENTY) is None


def test_a_change_joins_a_run_that_has_not_started(database: Database) -> None:
    id_ = add(database, RunOperation.UP)
    with database.write() as session:
        own = session.get_one(Infrastructure, id_)
        enqueue(session, own, RunOperation.UP, "test")
    only_run(database)
