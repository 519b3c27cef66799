"""These tests run the vendors' own programs against the local clouds."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.genuine_tools.packages import conda_client


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Without a conda client they are deselected, and the run's summary says so."""
    mine = [item for item in items if Path(__file__).parent in item.path.parents]
    for item in mine:
        item.add_marker(pytest.mark.engine)
    if mine and conda_client() is None:
        config.hook.pytest_deselected(items=mine)
        items[:] = [item for item in items if Path(__file__).parent not in item.path.parents]
