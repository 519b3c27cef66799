"""A deployment in the local cluster without a cloud, by the genuine Kubernetes provider."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.stack.deployed import mark_as_one_stack


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Before xdist reads the groups."""
    mark_as_one_stack(items, Path(__file__).parent)
