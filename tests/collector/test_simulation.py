"""Every object that a volume or a seed refers to exists, and all others go in the end."""

from __future__ import annotations

import random
from collections.abc import Callable
from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest

from clickhouse_byoc.collector.comparison import Rules
from clickhouse_byoc.collector.plan import Volume, WarehouseState
from tests.collector.fake_bucket import LAYOUT
from tests.collector.simulation import Simulation

SEEDS, STEPS = range(12), 400
ONE_PASS = Rules(between_passes=timedelta(days=-1))


def simulate(seed: int, **changes: Any) -> Simulation:
    simulation = Simulation(chance=random.Random(seed), **changes)
    simulation.run(STEPS)
    return simulation


@pytest.mark.parametrize("rules", [Rules(), ONE_PASS], ids=["two passes", "even with one"])
def test_nothing_is_lost_and_no_garbage_stays(rules: Rules) -> None:
    swept = 0
    for seed in SEEDS:
        simulation = simulate(seed, rules=rules)
        swept += simulation.swept
        simulation.calm, simulation.seed = True, None
        simulation.insert(simulation.replicas[0])
        simulation.replicas[0].sleeps += 1
        simulation.run(100)
        used = {each.key for replica in simulation.replicas for each in replica.pointers}
        assert {each.key for each in simulation.bucket.objects(LAYOUT.data)} == used
    assert swept > 100


def without(forgotten: Callable[[Volume], object]) -> Callable[[WarehouseState], WarehouseState]:
    return lambda state: replace(state, volumes=tuple(v for v in state.volumes if not forgotten(v)))


def one_rest(state: WarehouseState) -> WarehouseState:
    return replace(state, volumes=tuple(replace(v, rest="always") for v in state.volumes))


FAULTS: dict[str, dict[str, Any]] = {
    "a sleeping replica is forgotten": {"observe": without(lambda v: v.rest and v.replica)},
    "a retained volume is forgotten": {"observe": without(lambda v: not v.replica)},
    "an open seed is ignored": {"observe": lambda state: replace(state, hold="")},
    "a list is used after its replica ran": {"observe": one_rest},
    "uploads in flight are not waited for": {"rules": Rules(longest_write=timedelta(0))},
}


@pytest.mark.parametrize("fault", FAULTS.values(), ids=FAULTS)
def test_negative_control(fault: dict[str, Any]) -> None:
    def loses_data(seed: int) -> bool:
        try:
            simulate(seed, **fault)
        except AssertionError as error:
            return "lost an object" in str(error)
        return False

    assert any(loses_data(seed) for seed in range(60))
