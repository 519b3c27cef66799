"""A service with all the defaults loses and hides no acknowledged row under any of the faults."""

from __future__ import annotations

import pytest

from tests.history.plan import Fault
from tests.history.run import default_service, play_seeds
from tests.stack.checkout import clone
from tests.stack.deployed import deployed


@pytest.mark.stack
@pytest.mark.timeout(3000)
def test_the_history_of_each_seed_is_right(tmp_path_factory: pytest.TempPathFactory) -> None:
    """The stack is its own, because the bucket refuses all warehouses."""
    folder = tmp_path_factory.mktemp("byoc")
    stack = clone(folder / "clone")
    with deployed(stack), default_service(stack, keep=True) as target:
        failed = play_seeds(target, range(1, 1 + len(Fault)), folder)
    assert not failed
