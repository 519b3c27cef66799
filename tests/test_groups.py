"""Tests that share a local cloud must run in one process: xdist keeps a group together by its name
in the test's id, and versions of pytest exist with which it does not get there."""

from pathlib import Path

import pytest

from tests.distribution import LONGEST, first_without_cloud, place

ROOT = Path(__file__).parents[1]


@pytest.mark.xdist_group("together")
def test_the_group_is_in_the_id_of_a_test(request: pytest.FixtureRequest) -> None:
    in_parallel = hasattr(request.config, "workerinput")
    assert request.node.nodeid.endswith("@together") == in_parallel


def test_the_longest_tests_exist_and_start_first() -> None:
    assert [name for name in LONGEST if not (ROOT / name).exists()] == []
    assert place("tests/stack/test_access.py::test") < place("tests/test_groups.py::test")


def test_the_last_worker_starts_a_cloud_only_when_nothing_else_is_left() -> None:
    clouds = {"stack": ["tests/stack/test_a.py::a"], "upgrade": ["tests/upgrade/test_a.py::a"]}
    assert first_without_cloud(clouds | {"other": ["tests/infra/test_a.py::a"]}) == "other"
    assert first_without_cloud(clouds) == "stack"
