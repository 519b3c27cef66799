"""Parts that die, and set-ups that are interrupted: `byoc local up` goes on from there."""

from __future__ import annotations

import json
import signal
import subprocess

import psutil
import pytest

from tests.stack.checkout import Checkout
from tests.stack.sql import cell, connect, service_address
from tests.waiting import wait_for

STARTED_AT_ONCE = {"aws", "control-plane", "kubernetes", "kubelet"}
"""The other servers start with the add-ons that they belong to."""


def servers_of(checkout: Checkout) -> dict[str, dict[str, str]]:
    rows = json.loads(checkout.byoc("local", "status", "--json").ok().out)
    listening = [row for row in rows if row["address"].startswith("127.")]
    return {row["part"]: row for row in listening if not row["part"].startswith("pod ")}


def test_it_has_addresses_of_its_own(stack: Checkout) -> None:
    servers = servers_of(stack)
    block = json.loads((stack.state_dir / "instance.json").read_text())["block"]
    assert set(servers) == STARTED_AT_ONCE | {"tailnet", "acme", "name-server"}
    assert all(row["address"].startswith(f"127.{block}.") for row in servers.values())


def test_all_its_servers_answer(stack: Checkout) -> None:
    """A busy machine may leave one of the answers out."""

    def are_ready() -> bool:
        servers = servers_of(stack)
        return {servers[name]["health"] for name in STARTED_AT_ONCE} == {"ready"}

    wait_for(are_ready, within_s=60, what="all servers to answer")


def server_pid(stack: Checkout, name: str) -> int:
    record = json.loads((stack.state_dir / "run" / f"{name}.json").read_text())
    return int(record["pid"])


@pytest.mark.parametrize("part", ["kubernetes", "kubelet"])
def test_a_dead_part_is_named_and_comes_back(stack: Checkout, part: str) -> None:
    killed = psutil.Process(server_pid(stack, part))
    killed.kill()
    wait_for(lambda: not killed.is_running(), within_s=10, what=f"{part} gone")
    answer = stack.byoc("local", "status")
    assert answer.code == 1
    assert f"Not running any more: {part}" in answer.err
    assert "byoc local up" in answer.err
    stack.byoc("local", "up").ok()
    stack.byoc("local", "status").ok()
    primary = service_address(stack, "primary")
    wait_for(lambda: answers(stack, primary), within_s=120, what="SQL after the part came back")


def answers(stack: Checkout, address: str) -> bool:
    from clickhouse_connect.driver.exceptions import Error

    try:
        return bool(cell(connect(stack, address), "SELECT 1") == 1)
    except Error, OSError:
        return False


def test_two_commands_at_once_do_not_meet(stack: Checkout) -> None:
    byoc = str(stack.folder / ".venv" / "bin" / "byoc")
    lock = stack.folder / ".byoc" / "local.lock"
    holder = subprocess.Popen(
        ["flock", "--no-fork", str(lock), "sleep", "60"],
        stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
    )
    try:
        wait_for(
            lambda: subprocess.run(["flock", "-n", str(lock), "true"], check=False).returncode,
            within_s=10,
            what="the lock held",
        )
        answer = stack.run(byoc, "local", "up")
        assert answer.code == 1
        assert "is at work here" in answer.err
    finally:
        holder.send_signal(signal.SIGKILL)
        holder.wait()
