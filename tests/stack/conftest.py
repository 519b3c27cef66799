"""The stack on the local AWS. Its tests run in the worker that brought it up."""

from __future__ import annotations

import subprocess
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

import pytest

from tests.stack.checkout import Checkout, clone
from tests.stack.deployed import deployed, mark_as_one_stack

INTERRUPTIONS_S = (0.5, 2.0, 4.0)
REPLACING = {
    "test_autoscaling.py",
    "test_keeper_recovery.py",
    "test_life_cycle.py",
    "test_outages.py",
    "test_resize.py",
    "test_resize_under_faults.py",
    "test_seeding.py",
}
"""They run last, because they leave the services different from the stack file."""


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Before xdist reads the groups."""
    here = Path(__file__).parent
    mark_as_one_stack(items, here)
    items.sort(key=lambda item: item.path.parent == here and item.path.name in REPLACING)


@pytest.fixture(scope="package")
def stack(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Checkout]:
    """Other tests of the worker come after it is down, and have the machine for themselves."""
    checkout = clone(tmp_path_factory.mktemp("byoc") / "clone")
    if any(
        item.path == Path(__file__).with_name("test_recovery.py") for item in request.session.items
    ):
        kill_while_starting(checkout)
    with deployed(checkout):
        yield checkout


def kill_while_starting(checkout: Checkout) -> None:
    """`make up` must continue from whatever these attempts leave."""
    for after_s in INTERRUPTIONS_S:
        with suppress(subprocess.TimeoutExpired):
            subprocess.run(
                [checkout.folder / ".venv" / "bin" / "byoc", "local", "up"],
                cwd=checkout.folder,
                env=checkout.env,
                stdout=subprocess.DEVNULL,
                stderr=subprocess.DEVNULL,
                timeout=after_s,
                check=False,
            )
