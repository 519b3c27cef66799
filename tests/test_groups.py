"""Tests that share a local cloud must run in one process: xdist keeps a group together by its name
in the test's id, and versions of pytest exist with which it does not get there."""

import os
from pathlib import Path

import pytest

from tests.distribution import LONGEST, UNTIMED, first_untimed, is_extra, place

ROOT = Path(__file__).parents[1]


@pytest.mark.xdist_group("together")
def test_the_group_is_in_the_id_of_a_test(request: pytest.FixtureRequest) -> None:
    in_parallel = hasattr(request.config, "workerinput")
    assert request.node.nodeid.endswith("@together") == in_parallel


def test_the_longest_tests_exist_and_start_first() -> None:
    assert [name for name in LONGEST + UNTIMED if not (ROOT / name).exists()] == []
    assert place("tests/stack/test_access.py::test") < place("tests/test_groups.py::test")


def test_only_a_worker_without_a_core_is_extra() -> None:
    cores = len(os.sched_getaffinity(0))
    assert [is_extra(f"gw{number}") for number in (0, cores - 1, cores)] == [False, False, True]


def test_the_extra_worker_takes_no_test_that_depends_on_timing() -> None:
    timed = {"stack": ["tests/stack/test_access.py::test"]}
    mixed = {"group": ["tests/infra/test_a.py::test", "tests/local/kubelet/test_b.py::test"]}
    assert first_untimed(timed | mixed) is None
    assert first_untimed(timed | mixed | {"file": ["tests/infra/test_c.py::test"]}) == "file"
