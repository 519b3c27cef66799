"""One local cloud with genuine nodes for the whole run, with the deployment's objects and a
warehouse."""

from __future__ import annotations

import os
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest

from clickhouse_byoc.local.genuine_node.requirements import missing_parts
from tests.genuine_node.cluster import Cluster
from tests.genuine_node.deployment import SERVICE, WAREHOUSE, documents
from tests.stack.checkout import clone
from tests.stack.deployed import mark_as_one_stack, processes_below


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Before xdist reads the groups."""
    mark_as_one_stack(items, Path(__file__).parent)


@pytest.fixture(scope="package")
def cluster() -> Iterator[Cluster]:
    """What `byoc local up --nodes genuine` makes; at the end `byoc local down` leaves nothing."""
    if missing := list(missing_parts(os.environ)):
        pytest.skip(f"Genuine nodes cannot run here: {'; '.join(missing)}")
    # Containers see the checkout in its place, and volumes of theirs cover /tmp.
    folder = Path(tempfile.mkdtemp(prefix="byoc-genuine-", dir="/var/tmp"))
    checkout = clone(folder / "clone")
    try:
        checkout.byoc("local", "up", "--nodes", "genuine").ok()
        shown = checkout.byoc("local", "status").ok().out
        assert "kubelet, containerd, kube-proxy, policy engine" in shown
        env = checkout.stack_env()
        del env["BYOC_STACK"]  # an engineer with a kubeconfig and nothing else
        made = Cluster(folder=checkout.folder / ".byoc", env=env, kube=checkout.kube())
        made.apply(*documents())
        made.apply(WAREHOUSE, SERVICE)
        yield made
    finally:
        checkout.byoc("local", "down").ok()
    assert not checkout.state_dir.exists()
    assert processes_below(checkout.folder) == []
    shutil.rmtree(folder)
