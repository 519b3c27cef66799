"""The local stack with every optional part: logs, long-term metrics, DNS, ACME and Tailscale."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import httpx2
import pytest

from tests.stack.checkout import Checkout, clone
from tests.stack.deployed import mark_as_one_stack, processes_below
from tests.stack_complete.parts import ADD_ONS, enable_all, get_add_ons


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Before xdist reads the groups."""
    mark_as_one_stack(items, Path(__file__).parent)


@pytest.fixture(scope="package")
def stack(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Checkout]:
    """As on a real account, IAM decides the calls of the add-ons."""
    get_add_ons()
    checkout = clone(tmp_path_factory.mktemp("complete") / "clone")
    try:
        checkout.byoc("local", "up").ok()
        enforced = {"principals": [f"*{name}*" for name in ADD_ONS]}
        url = f"{checkout.instance.aws_url}/local/iam/enforcement"
        httpx2.put(url, json=enforced, timeout=60).raise_for_status()
        enable_all(checkout, "tailscale.monitoring=onRequest")
        yield checkout
    finally:
        checkout.run("make", "down").ok()
    assert processes_below(checkout.folder) == []
