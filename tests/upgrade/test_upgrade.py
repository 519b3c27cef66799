"""A deployment of the released version goes on under today's program, controller and plugins."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

import pytest

from local.environment import turn_off_debug_log
from tests.stack.checkout import Checkout, clone
from tests.stack.deployed import processes_below
from tests.stack.load import SERVICES, every_row_is_there_once, steady_load
from tests.stack.operating import controllers, edit_service, settle
from tests.stack.sql import connect, service_address
from tests.stack.traffic import Traffic
from tests.upgrade.holdings import ANSWERS, answers, cloud, create, objects
from tests.upgrade.released import released, take_over
from tests.waiting import wait_for

BACKUP, RESTORED = "before-the-upgrade", "again"


@dataclass(frozen=True, kw_only=True)
class Deployed:
    """The old release's cloud with something in it."""

    checkout: Checkout
    objects: dict[str, str]
    cloud: dict[str, Any]
    controllers: list[str]


@pytest.fixture(scope="module")
def old(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Deployed]:
    checkout = released(tmp_path_factory.mktemp("released") / "clone")
    try:
        checkout.byoc("local", "up").ok()
        shutil.rmtree(checkout.state_dir / "pulumi" / "logs", ignore_errors=True)
        turn_off_debug_log(checkout.state_dir / "pulumi")
        checkout.byoc("up", "--stack", "local", "--yes").ok()
        create(connect(checkout, service_address(checkout, "primary")))
        checkout.byoc("backup", "create", "main", "--name", BACKUP).ok()
        yield Deployed(
            checkout=checkout,
            objects=objects(checkout),
            cloud=cloud(checkout),
            controllers=controllers(checkout.kube()),
        )
    finally:
        checkout.run("make", "down").ok()


@dataclass(frozen=True, kw_only=True)
class Upgraded:
    checkout: Checkout
    load: Traffic


@pytest.fixture(scope="module")
def present(old: Deployed, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Checkout]:
    """Stops the local cloud itself, because the old release does not know all of its servers."""
    checkout = clone(tmp_path_factory.mktemp("present") / "clone")
    yield checkout
    checkout.byoc("local", "down").ok()
    assert processes_below(checkout.folder) == []


@pytest.fixture(scope="module")
def upgraded(old: Deployed, present: Checkout) -> Upgraded:
    take_over(present, old.checkout)
    with steady_load(present, "upgrade") as load:
        wait_for(lambda: load.queries > 20, within_s=60, what="clients at work")
        present.byoc("up", "--stack", "local", "--yes").ok()
        wait_for(
            lambda: successor(present, old.controllers), within_s=120, what="today's controller"
        )
        for name in SERVICES:  # a request that only today's controller can answer
            edit_service(present, name, displayName=f"{name} after the upgrade")
        settle(present, *SERVICES, within_s=300)
    return Upgraded(checkout=present, load=load)


def successor(stack: Checkout, before: list[str]) -> bool:
    found = controllers(stack.kube())
    return len(found) == 1 and not set(found) & set(before)


def test_no_row_is_lost_and_no_query_fails(upgraded: Upgraded) -> None:
    assert upgraded.load.failures == []
    every_row_is_there_once(upgraded.checkout, upgraded.load)


def test_nothing_that_holds_data_is_replaced(old: Deployed, upgraded: Upgraded) -> None:
    found = objects(upgraded.checkout)
    assert {name: found.get(name) for name in old.objects} == old.objects
    assert cloud(upgraded.checkout) == old.cloud


def test_every_object_of_the_databases_is_found(upgraded: Upgraded) -> None:
    for service in SERVICES:
        client = connect(upgraded.checkout, service_address(upgraded.checkout, service))
        wait_for(lambda c=client: answers(c) == ANSWERS, within_s=30, what=f"all at {service}")


def test_the_backup_of_before_is_restored(upgraded: Upgraded) -> None:
    stack = upgraded.checkout
    stack.byoc("backup", "restore", RESTORED, "--backup", BACKUP).ok()
    client = connect(stack, service_address(stack, RESTORED, RESTORED), warehouse=RESTORED)
    assert answers(client) == ANSWERS


def test_the_next_preview_is_quiet(upgraded: Upgraded) -> None:
    upgraded.checkout.pulumi("preview", "--expect-no-changes").ok()
