"""Upgrades all nodes of a deployment while a client writes through its public endpoint.

    python -m tests.acceptance.node_upgrade STACK

It changes the stack file, and prints a report. The exit code is 1 if the upgrade fails or leaves an
old node, if an acknowledged row is lost, or if no insert succeeds for more than 30 seconds.
"""

from __future__ import annotations

import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import httpx2
import yaml

from clickhouse_byoc.cli.connection import services_of
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.infra.config import load_file
from clickhouse_byoc.operations.deployments.cluster_state import NodeView, nodes

BYOC = Path(sys.executable).with_name("byoc")
USER, TABLE = "node_upgrade", "default.node_upgrade"
MAX_OUTAGE_S, PAUSE_S, REQUEST_TIMEOUT_S = 30.0, 1.0, 10.0


@dataclass(kw_only=True)
class Client:
    """Keeps its connection, and opens another one when that ends."""

    http: httpx2.Client
    clock: Callable[[], float] = time.monotonic
    acknowledged: set[int] = field(default_factory=set)
    failures: int = 0
    longest_outage_s: float = 0.0

    def run(self, statement: str) -> str:
        return self.http.post("/", content=statement).raise_for_status().text

    def write_while(self, goes_on: Callable[[], bool]) -> None:
        last_success = self.clock()
        while goes_on():
            number = len(self.acknowledged) + self.failures
            try:
                self.run(f"INSERT INTO {TABLE} VALUES ({number})")
                self.acknowledged.add(number)
            except httpx2.HTTPError as error:  # it counts towards the outage
                self.failures += 1
                print(f"insert {number}: {error!r}", file=sys.stderr)
            now = self.clock()
            self.longest_outage_s = max(self.longest_outage_s, now - last_success)
            last_success = now if number in self.acknowledged else last_success

    def lost_rows(self) -> set[int]:
        self.run(f"SYSTEM SYNC REPLICA {TABLE}")
        return self.acknowledged - set(map(int, self.run(f"SELECT n FROM {TABLE}").split()))


def main(stack: str) -> int:
    services = services_of(stack, NAMESPACE)
    service = next(each for each in services.all() if each.role == "primary")
    endpoint = next((each for each in service.endpoints if each.name == "ingress-https"), None)
    if endpoint is None:
        sys.exit(f"{service.name} has no endpoint. Set byoc:endpoints, with publicSourceRanges.")
    create = [BYOC, "user", "create", service.name, USER, "--access", "admin", "--stack", stack]
    password = subprocess.check_output(create, text=True).strip()
    before, url = nodes(services.cluster), f"https://{endpoint.host}:{endpoint.port}"
    request_upgrade(Path(f"Pulumi.{stack}.yaml"))
    with httpx2.Client(base_url=url, auth=(USER, password), timeout=REQUEST_TIMEOUT_S) as http:
        client = Client(http=http)
        client.run(f"CREATE TABLE {TABLE} (n UInt32) ORDER BY n")
        with subprocess.Popen([BYOC, "up", "--yes", "--stack", stack], stdout=sys.stderr) as up:
            client.write_while(lambda: is_running_after_pause(up))
        print(
            f"Node upgrade: {len(client.acknowledged)} inserts succeeded and {client.failures}"
            f" failed. The longest outage was {client.longest_outage_s:.0f} s."
        )
        after = nodes(services_of(stack, NAMESPACE).cluster)
        found = list(problems(client, up.returncode, before, after))
    print("\n".join(found) or f"All {len(before)} nodes were upgraded, and no row is lost.")
    return int(bool(found))


def request_upgrade(file: Path) -> None:
    """GKE chooses the version of nodes itself. It replaces them the same way for another disk."""
    config, document = load_file(file), yaml.safe_load(file.read_text())
    cluster: dict[str, Any] = document["config"].setdefault("byoc:cluster", {})
    if config.cloud == "gcp":
        for listed, pool in zip(cluster["nodePools"], config.cluster.node_pools, strict=True):
            listed["volumeGib"] = pool.volume_gib + 10
    else:
        cluster["version"] = f"1.{int(config.cluster.wanted_version.split('.')[1]) + 1}"
        cluster.pop("nodeImage", None)
    file.write_text(yaml.safe_dump(document))


def is_running_after_pause(process: subprocess.Popen[bytes]) -> bool:
    time.sleep(PAUSE_S)
    return process.poll() is None


def problems(
    client: Client, exit_code: int, before: list[NodeView], after: list[NodeView]
) -> Iterator[str]:
    """AKS keeps the names of nodes, so a node is old only if its version and age are the same."""
    if exit_code:
        yield f"`byoc up` has failed with exit code {exit_code}."
    old = {(each.name, each.version, each.created_at) for each in before}
    if kept := [each.name for each in after if (each.name, each.version, each.created_at) in old]:
        yield f"These nodes were not upgraded: {', '.join(kept)}."
    if not client.acknowledged or client.longest_outage_s > MAX_OUTAGE_S:
        yield f"No insert succeeded for {client.longest_outage_s:.0f} s."
    if lost := client.lost_rows():
        yield f"{len(lost)} acknowledged rows are lost."


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
