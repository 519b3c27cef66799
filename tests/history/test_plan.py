"""A few seeds in a row cover every fault."""

import itertools

import pytest

from tests.history.plan import OF_REPLICA, Fault, Lag, plan_of


@pytest.mark.parametrize("first", [0, 1, 50, 1003])
def test_seeds_in_a_row_have_each_fault_and_each_lag(first: int) -> None:
    plans = [plan_of(seed) for seed in range(first, first + 18)]
    assert {fault for plan in plans[:6] for fault in plan.faults} == set(Fault)
    pairs = {(fault, plan.lag) for plan in plans for fault in plan.faults}
    assert pairs >= set(itertools.product(OF_REPLICA, Lag))
