"""A warehouse gives the answers of one server, through seeding, sleep, sweeps and a restore."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from clickhouse_byoc.local.clickhouse.engine import Engine
from tests.differential.generator import SUITE_SEED, script_of
from tests.differential.plain_server import plain_server, spare_address
from tests.differential.report import format_report
from tests.differential.run import Run
from tests.differential.warehouse import warehouse_of
from tests.stack.checkout import Checkout, clone
from tests.stack.deployed import deployed

PATIENCE_S = 600
"""Other suites may run beside this one."""


@pytest.fixture
def stack(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Checkout]:
    checkout = clone(tmp_path_factory.mktemp("byoc") / "clone")
    with deployed(checkout):
        yield checkout


@pytest.mark.stack
@pytest.mark.timeout(3000)
def test_a_script_gives_the_same_results(
    stack: Checkout, clickhouse_engine: Engine, tmp_path: Path
) -> None:
    steps = script_of(SUITE_SEED, "quick")
    with (
        plain_server(clickhouse_engine, tmp_path / "plain", spare_address(stack)) as plain,
        warehouse_of(stack, tmp_path / "controller.log", PATIENCE_S) as warehouse,
    ):
        run = Run(warehouse=warehouse, plain=plain, say=print)
        run.play(steps)
    assert not run.found, "\n".join(format_report(each, steps) for each in run.found)
    assert run.counts["facts equal"] > len(run.clients)
    assert run.counts["objects swept"]
    assert run.counts["sweeps of seeded services"]
