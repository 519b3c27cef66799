"""The deployment of the fixture `release`, before and after its upgrade."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from functools import partial
from typing import Any

import pytest

from clickhouse_byoc.common.clouds import Cloud
from clickhouse_byoc.contract.scaling import DAYS
from clickhouse_byoc.local.environment import turn_off_debug_log
from tests.aged.check import State
from tests.aged.history import DATABASE
from tests.stack.aged import aged_in
from tests.stack.checkout import Checkout, clone
from tests.stack.deployed import processes_below
from tests.stack.load import SERVICES, steady_load
from tests.stack.operating import controllers, edit_service, edit_warehouse, rids, settle
from tests.stack.sql import connect, replica_addresses, service_address
from tests.stack.traffic import Traffic
from tests.upgrade.holdings import (
    add_file,
    add_seeded_replica,
    clickhouse_images,
    cloud,
    create,
    has_rows,
    objects,
    part_storage,
    prometheus_image,
    save_query,
    start_pipe,
)
from tests.upgrade.policy_checks import PolicyProject, create_project
from tests.upgrade.pools import grow_pool, raise_maximum
from tests.upgrade.released import Release, released, start_local_cloud, take_over
from tests.waiting import wait_for

BACKUP, RESTORED = "before-the-upgrade", "again"
OLD_COPY = "old_copy"
"""The aged database, as the old release has restored it."""


@dataclass(frozen=True, kw_only=True)
class Deployed:
    """The old release's cloud with something in it."""

    release: Release
    checkout: Checkout
    prometheus: str
    objects: dict[str, str]
    cloud: dict[str, Any]
    clickhouse: set[str]
    controllers: list[str]
    replicas: set[str]
    part_storage: set[str]
    aged: State | None
    project: PolicyProject | None
    refusals: set[tuple[str, str]]


@pytest.fixture(scope="module")
def old(release: Release, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Deployed]:
    checkout = released(release, tmp_path_factory.mktemp("released") / "clone")
    try:
        start_local_cloud(checkout)
        shutil.rmtree(checkout.state_dir / "pulumi" / "logs", ignore_errors=True)
        turn_off_debug_log(checkout.state_dir / "pulumi")
        checkout.byoc("up", "--stack", checkout.stack_name, "--yes").ok()
        if release.has_grown_pool:
            grow_pool(checkout)
        create(connect(checkout, service_address(checkout, "primary")))
        for address in replica_addresses(checkout, "primary"):  # old backups did not wait for rows
            client = connect(checkout, address)
            for table in ("notes.pages", "orders", "daily"):
                wait_for(partial(has_rows, client, table), within_s=60, what=f"{table} has rows")
        aged = aged_in(checkout, *SERVICES).build() if release.has_aged_database else None
        checkout.byoc("backup", "create", "main", "--name", BACKUP).ok()
        if aged:
            checkout.byoc("backup", "restore-database", "main", DATABASE, "--as", OLD_COPY).ok()
        if release.loads_a_bucket:
            start_pipe(checkout)
        if release.has_pipes:
            add_seeded_replica(checkout)
        if release.has_saved_queries:
            save_query(checkout)
        set_window(checkout, datetime.now(UTC) + timedelta(days=3))
        project = None
        if release.has_saved_queries:
            project = create_project(checkout, tmp_path_factory.mktemp("project"))
        yield Deployed(
            release=release,
            checkout=checkout,
            prometheus=prometheus_image(checkout),
            objects=objects(checkout),
            cloud=cloud(checkout),
            clickhouse=clickhouse_images(checkout),
            controllers=controllers(checkout.kube()),
            replicas=replicas(checkout),
            part_storage=part_storage(client),
            aged=aged,
            project=project,
            refusals=project.find_refusals(checkout) if project else set(),
        )
    finally:
        checkout.run("make", "down").ok()


def set_window(stack: Checkout, open_at: datetime) -> None:
    window = {"weekday": DAYS[open_at.weekday()], "startHourUtc": open_at.hour // 6 * 6}
    edit_warehouse(stack, "main", maintenanceWindow=window)


def replicas(stack: Checkout) -> set[str]:
    return {rid for name in SERVICES for rid in rids(stack, name)}


@dataclass(frozen=True, kw_only=True)
class Upgraded:
    checkout: Checkout
    load: Traffic
    replicas_before_window: set[str]
    shown_before_window: str


@pytest.fixture(scope="module")
def present(old: Deployed, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Checkout]:
    """Stops the local cloud itself, because the old release does not know all of its servers."""
    checkout = clone(tmp_path_factory.mktemp("present") / "clone", old.release.cloud)
    yield checkout
    checkout.byoc("local", "down").ok()
    assert processes_below(checkout.folder) == []


@pytest.fixture(scope="module")
def upgraded(old: Deployed, present: Checkout) -> Upgraded:
    take_over(present, old.checkout, old.release)
    with steady_load(present, "upgrade") as load:
        wait_for(lambda: load.queries > 20, within_s=60, what="clients at work")
        if old.release.loads_a_bucket:
            add_file(present, 2)
        if old.release.has_grown_pool:
            raise_maximum(present)
        if old.release.cloud is Cloud.KUBERNETES:  # the process kubelet enforces no policies
            assert "acceptOpenKeeper" in present.byoc("up", "-s", present.stack_name, "--yes").err
            present.pulumi("config", "set", "--path", "byoc:cluster.acceptOpenKeeper", "true").ok()
        present.byoc("up", "--stack", present.stack_name, "--yes").ok()
        wait_for(
            lambda: successor(present, old.controllers), within_s=120, what="today's controller"
        )
        for name in SERVICES:  # a request that only today's controller can answer
            edit_service(present, name, displayName=f"{name} after the upgrade")
        settle(present, *SERVICES, within_s=300)
        present.byoc("backup", "create", "main", "--name", "before-the-window").ok()
        shown = present.byoc("service", "show", "primary").ok().out
        waiting = replicas(present)
        for name in () if old.release.is_outdated else SERVICES:
            edit_service(present, name, restartToken="today's replicas beside the old ones")
        wait_for(lambda: all_begun(present, waiting), within_s=120, what="new replicas")
        settle(present, *SERVICES, within_s=300)
    return Upgraded(
        checkout=present, load=load, replicas_before_window=waiting, shown_before_window=shown
    )


def all_begun(stack: Checkout, waiting: set[str]) -> bool:
    """Opens the window at each look, because the test may run just as one ends."""
    set_window(stack, datetime.now(UTC))
    return all(rids(stack, name) - waiting for name in SERVICES)


def successor(stack: Checkout, before: list[str]) -> bool:
    found = controllers(stack.kube())
    return len(found) == 1 and not set(found) & set(before)
