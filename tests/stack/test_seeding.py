"""A replica that has lost its volume, or has missed much, is replaced by a seeded one."""

from __future__ import annotations

import time
from collections.abc import Iterator

import pytest
from lightkube.resources.core_v1 import Pod

from clickhouse_byoc.scaling.time_limits import Limits
from tests.stack.breaking import lose_volume
from tests.stack.checkout import Checkout
from tests.stack.operating import edit_service, own_controller, rids, service, settle
from tests.stack.seeded import WITHIN_S, Lake, require_seeded
from tests.stack.sql import NAMESPACE, WAREHOUSE
from tests.waiting import wait_for

CHECKSUM = "SELECT sum(cityHash64(*)) FROM slow SETTINGS enable_filesystem_cache = 0"


@pytest.fixture(scope="module", autouse=True)
def controller(stack: Checkout, tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    log = tmp_path_factory.mktemp("controller") / "controller.log"
    with own_controller(stack, log, waits_s={"measure_every": 5, "start": 300, "schedule": 300}):
        yield


@pytest.fixture
def lake(stack: Checkout) -> Iterator[Lake]:
    """A copy of 100 MB of its table would take 8 minutes."""
    made = Lake(stack=stack, name=WAREHOUSE)
    # An earlier test may have upgraded the primary, and an older version is not seeded from it.
    edit_service(stack, "reports", image=service(stack, "primary")["spec"].get("image"))
    settle(stack, "primary", "reports", within_s=WITHIN_S)
    made.run(
        "CREATE TABLE slow (k UInt32, s String) ORDER BY k"
        " SETTINGS max_replicated_fetches_network_bandwidth = 200000",
        "primary",
    )
    settle(stack, "primary", "reports", within_s=WITHIN_S)
    yield made
    made.run("DROP TABLE slow SYNC", "primary")


def await_replacement(stack: Checkout, old: set[str]) -> None:
    wait_for(lambda: not rids(stack, "reports") & old, within_s=WITHIN_S, what="another replica")
    settle(stack, "reports", within_s=WITHIN_S)
    require_seeded(stack, "reports")


def test_a_lost_volume(stack: Checkout, lake: Lake) -> None:
    lake.run("INSERT INTO slow VALUES (1, 'one')", "primary")
    [old] = rids(stack, "reports")
    pod = f"{WAREHOUSE}-reports-{old}-0"
    lose_volume(stack, f"data-{pod}")
    stack.kube().delete(Pod, pod, namespace=NAMESPACE)
    await_replacement(stack, {old})
    assert lake.run("SELECT s FROM slow", "reports") == "one"


def test_a_service_that_has_missed_much(stack: Checkout, lake: Lake) -> None:
    old = rids(stack, "reports")
    edit_service(stack, "reports", desired="Stopped")
    wait_for(
        lambda: service(stack, "reports")["status"]["phase"] == "Stopped",
        within_s=WITHIN_S,
        what="the stop",
    )
    rows = "SELECT number, randomString(10000) FROM numbers(10000)"
    lake.run(f"INSERT INTO slow SETTINGS insert_quorum = 0 {rows}", "primary")  # no copy is awaited
    time.sleep(Limits().synced_delay.total_seconds())  # or it counts as in sync
    edit_service(stack, "reports", desired="Running")
    await_replacement(stack, old)
    assert lake.run(CHECKSUM, "reports") == lake.run(CHECKSUM, "primary")
