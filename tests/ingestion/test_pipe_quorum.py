"""Pipes of a service with the default settings wait for a second replica."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

import pytest

from clickhouse_byoc.local.clickhouse.engine import Engine
from tests.clickhouse.fixtures import network  # noqa: F401 - a fixture
from tests.ingestion.pipes.bucket_pipes import HASTY, plain_table
from tests.ingestion.pipes.files import KEYS, Folder
from tests.ingestion.pipes.lab import Lab, running_lab
from tests.warehouses.samples import MAIN

DEFAULT = replace(MAIN, zone_safe_inserts=None)
REFUSALS = "SELECT sum(value) FROM system.errors WHERE name = 'TOO_FEW_LIVE_REPLICAS'"


@pytest.fixture(scope="module")
def lab(
    clickhouse_engine: Engine,
    network: str,  # noqa: F811
    tmp_path_factory: pytest.TempPathFactory,
) -> Iterator[Lab]:
    folder = tmp_path_factory.mktemp("quorum")
    with running_lab(clickhouse_engine, network, folder, {"a": DEFAULT, "b": DEFAULT}) as made:
        yield made


def test_a_pipe_stores_nothing_on_one_replica_and_goes_on_with_the_second(lab: Lab) -> None:
    folder = Folder(lab=lab, name="events")
    plain_table(lab, "events")
    source = folder.source(isContinuous=True)
    lab.create("events", source, KEYS, settings=HASTY, destination={"managedTable": False})
    lab.reach("events", "Running")
    lab["b"].stop()
    lab.set_pod("b", ready=False)
    folder.add("1.json")
    lab.until(lambda: int(lab["a"].query(REFUSALS)) > 10, "the pipe's inserts are refused")
    assert lab.counts("events") == (0, 0)
    lab.revive("b")
    assert lab.await_ids("events", folder.rows, "b") == folder.rows
    lab.reach("events", "Running")
