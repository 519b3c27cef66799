"""An engineer's workstation reaches the deployment through the genuine Tailscale router."""

from __future__ import annotations

import json
import sys
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from urllib.parse import urlsplit

import httpx2
import pytest
from lightkube.resources.core_v1 import Pod
from lightkube.resources.networking_v1 import NetworkPolicy

from clickhouse_byoc.controller.kubernetes.client import ACCESS_REQUEST, KubeClient
from clickhouse_byoc.local.errors import LocalError
from clickhouse_byoc.local.internet.tailnet import in_tailnet
from clickhouse_byoc.local.internet.workstation import join_tailnet
from clickhouse_byoc.operations.access.requests import AccessRequests
from clickhouse_byoc.operations.cluster import Cluster
from tests.programs import program
from tests.stack.checkout import Checkout
from tests.stack_complete.parts import monitoring_address
from tests.waiting import wait_for

ROUTER = {"namespace": "byoc-tailscale"}


@pytest.fixture(scope="module")
def programs() -> Path:
    return Path(program("tailscale")).parent


@pytest.fixture
def engineer(stack: Checkout, programs: Path) -> Iterator[httpx2.Client]:
    with (
        join_tailnet(stack.instance, programs) as proxy,
        httpx2.Client(proxy=f"http://{proxy}", timeout=60) as client,
    ):
        wait_for(lambda: answers(client, prometheus(stack)), within_s=60, what="a route")
        yield client


def prometheus(stack: Checkout) -> str:
    return f"http://{in_tailnet(monitoring_address(stack, 'prometheus'))}:9090/-/ready"


def answers(client: httpx2.Client, url: str) -> bool:
    with suppress(httpx2.TransportError):
        return client.get(url, timeout=3).is_success
    return False


def approved(stack: Checkout, *words: str) -> str:
    asked = stack.byoc("access", "request", *words, "--reason", "slow", "--json").ok()
    name = json.loads(asked.out)["name"]
    owner = Cluster(stack.kube()).acting_as("owner", ["byoc:access-approvers"])
    AccessRequests(cluster=owner).approve(name)
    wait_for(lambda: status(stack, name).get("phase") == "Active", within_s=30, what="access")
    return name


def status(stack: Checkout, name: str) -> dict[str, str]:
    return KubeClient(stack.kube()).find(ACCESS_REQUEST, "byoc-system", name).get("status", {})


def open_paths(stack: Checkout) -> set[str]:
    """These pods ignore network policies. test_tailnet_paths.py shows their effect."""
    found = stack.kube().list(NetworkPolicy, namespace="*")
    return {each.metadata.namespace for each in found if each.metadata.name.startswith("access.")}


def test_a_session_from_request_to_expiry(
    stack: Checkout, engineer: httpx2.Client, tmp_path: Path
) -> None:
    name = approved(stack, "primary", "--scope", "systemTables")
    stack.byoc("access", "credentials", name, "--sql", str(tmp_path / "sql")).ok()
    sql = json.loads((tmp_path / "sql").read_text())

    def ask(query: str) -> httpx2.Response:
        url = f"http://{in_tailnet(sql['host'])}:8123"
        return engineer.post(url, content=query, auth=(sql["user"], sql["password"]))

    assert open_paths(stack) == {"byoc-tailscale", "clickhouse"}
    assert int(ask("SELECT count() FROM system.disks").text) > 0
    assert "ACCESS_DENIED" in ask("SELECT query FROM system.processes").text

    # The shortest session lasts 15 minutes.
    over = {"expiresAt": status(stack, name)["decidedAt"]}
    KubeClient(stack.kube()).patch_status(ACCESS_REQUEST, "byoc-system", name, over)
    wait_for(lambda: status(stack, name)["phase"] == "Expired", within_s=60, what="the expiry")
    assert open_paths(stack) == set()
    wait_for(lambda: "Authentication failed" in ask("SELECT 1").text, within_s=5, what="a refusal")


def test_a_session_for_metrics_gets_the_addresses_of_monitoring(
    stack: Checkout, engineer: httpx2.Client, tmp_path: Path
) -> None:
    name = approved(stack, "--scope", "metrics")
    shown = stack.byoc("access", "credentials", name, "--kubeconfig", str(tmp_path / "kube")).ok()
    urls = [urlsplit(word) for word in shown.out.split() if word.startswith("http://")]
    assert {url.port for url in urls} >= {9090, 9093}
    for url in urls:
        assert engineer.get(f"http://{in_tailnet(url.hostname)}:{url.port}/-/healthy").is_success
    assert open_paths(stack) == {"byoc-tailscale", "byoc-monitoring"}
    stack.byoc("access", "end", name).ok()
    assert open_paths(stack) == set()


def test_the_workstation_has_no_way_around_the_router(
    stack: Checkout, engineer: httpx2.Client
) -> None:
    assert not answers(engineer, f"http://{monitoring_address(stack, 'prometheus')}:9090/-/ready")


def test_a_new_pod_is_the_same_node(stack: Checkout, engineer: httpx2.Client) -> None:
    def pods() -> set[str]:
        return {pod.metadata.name for pod in stack.kube().list(Pod, **ROUTER)}

    [old] = pods()
    stack.kube().delete(Pod, old, **ROUTER)
    wait_for(lambda: old not in pods(), within_s=60, what="the end of the old pod")
    wait_for(lambda: answers(engineer, prometheus(stack)), within_s=60, what="the new router")
    assert (stack.instance.logs_dir / "tailnet.log").read_text().count("local-router joined") == 1


def test_a_wrong_key_is_refused(stack: Checkout, programs: Path, tmp_path: Path) -> None:
    key = tmp_path / "key"
    key.write_text("tskey-auth-wrong")
    with (
        pytest.raises(LocalError, match="invalid key"),
        join_tailnet(stack.instance, programs, key),
    ):
        pass


def test_a_command_runs_in_the_tailnet(stack: Checkout) -> None:
    script = "import httpx2, sys; print(httpx2.get(sys.argv[1], timeout=60).text)"
    words = (sys.executable, "-c", script, prometheus(stack))
    assert "Ready" in stack.byoc("local", "tailnet", "--", *words).ok().out
