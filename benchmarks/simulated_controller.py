"""Runs the controller with in-memory databases. A line on stdin makes it print its counts."""

from __future__ import annotations

import asyncio
import json
import os
import sys
import threading
import time
from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, replace
from datetime import timedelta

import httpx2
from lightkube import Client
from prometheus_client import CollectorRegistry

from clickhouse_byoc.common.kubeconfig.lightkube_clients import client_of_pod
from clickhouse_byoc.common.logs import configure_logs
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.controller.__main__ import build_controller, build_world, now, parse_arguments
from clickhouse_byoc.controller.clickhouse.databases.throttling import ThrottledDatabases
from clickhouse_byoc.controller.clickhouse.sql_client import Row
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.controller.keeper_recovery.definitions import KeeperDefinitions, Nodes
from clickhouse_byoc.controller.kubernetes.cached_client import CachedKube, scopes
from clickhouse_byoc.scaling.database_catalog import Names
from clickhouse_byoc.scaling.replicas import Probe
from clickhouse_byoc.scaling.time_limits import Limits
from clickhouse_byoc.telemetry.program import cloud_of_pod
from clickhouse_byoc.warehouses.loss.statements import PULSE, SIGNS
from clickhouse_byoc.warehouses.server.write_check import STATE, WRITE_SETTINGS
from tests.controller.memory_databases import MemoryDatabases

QUICK = replace(Limits(), soak=timedelta(seconds=1), settle=timedelta(seconds=1))
QUERY_S = "BYOC_BENCH_QUERY_S"
"""Variable with the time that a replica or Keeper takes to answer."""
PRELOADED = "a"
"""First letter of replicas that have joined before. The controller chooses no id with a vowel."""
DATABASES_OF_ALL = {"id-of-default": "default"}


@dataclass
class FakeDatabases(MemoryDatabases):
    query_s: float = 0.0

    def probe(self, login: Login, warehouse: Warehouse, peer: Peer) -> Probe | None:
        self.receive_query(peer)
        return super().probe(login, warehouse, peer)

    def names(self, login: Login, peer: Peer) -> Names:
        self.receive_query(peer)
        return super().names(login, peer)

    def hold(self, rid: str, names: Names) -> None:
        """Unlike the original, this is thread-safe. All databases have their usual ids."""
        self.joined[rid] = set(names.values())

    def receive_query(self, peer: Peer) -> None:
        time.sleep(self.query_s)
        if peer.rid.startswith(PRELOADED) and peer.rid not in self.registered:
            self.hold(peer.rid, DATABASES_OF_ALL)
            self.registered.add(peer.rid)


@dataclass(frozen=True)
class FakeSql:
    """Replicas without queries and patches."""

    query_s: float

    def rows(self, login: Login, address: str, statement: str) -> list[Row]:
        time.sleep(self.query_s)
        if statement == SIGNS:
            return [{"given_up": 0, "broken": 0, "checking": 0, "blocked": 0}]
        if statement == PULSE:
            return [{"uptime_s": 3600, "failures": 0, "tables": 0}]
        return [{"free_bytes": 2**40, "without_keeper": 0}] if statement == STATE else []

    def run(
        self,
        login: Login,
        address: str,
        statement: str,
        settings: Mapping[str, str | int] | None = None,
    ) -> None:
        assert settings == WRITE_SETTINGS, f"unexpected statement: {statement}"
        time.sleep(self.query_s)


@dataclass(frozen=True)
class FakeDefinitions(KeeperDefinitions):
    """A Keeper without users and functions."""

    query_s: float

    def read(self, address: str) -> Nodes | None:
        time.sleep(self.query_s)
        return {}


def main() -> None:
    configure_logs(level="WARNING")
    query_s, registry = float(os.environ.get(QUERY_S, "0")), CollectorRegistry()
    kube = CachedKube(client_of_pod(), scopes(NAMESPACE), now)
    world = build_world(kube, registry, cloud_of_pod())
    assert world.recovery is not None
    world = replace(
        world,
        databases=ThrottledDatabases(FakeDatabases(query_s=query_s)),
        limits=QUICK,
        recovery=replace(world.recovery, definitions=FakeDefinitions(query_s)),
    )
    controller = build_controller(kube, world, FakeSql(query_s), registry, parse_arguments())
    requests = count_requests(kube.client)
    threading.Thread(target=answer_lines, args=(requests, registry), daemon=True).start()
    asyncio.run(controller.run_until_stopped())


def count_requests(client: Client) -> Counter[str]:
    """Counts requests, except for the lease and for watches, which have their own connections."""
    counts: Counter[str] = Counter()
    lock = threading.Lock()

    def count(request: httpx2.Request) -> None:
        if "/leases" not in request.url.path:
            with lock:
                counts["reads" if request.method == "GET" else "writes"] += 1

    client._client._client.event_hooks["request"].append(count)
    return counts


def answer_lines(requests: Counter[str], registry: CollectorRegistry) -> None:
    for _ in sys.stdin:
        passes = registry.get_sample_value(
            "byoc_controller_pass_seconds_count", {"kind": "Service"}
        )
        counts = {"reads": requests["reads"], "writes": requests["writes"]}
        print(json.dumps(counts | {"passes": int(passes or 0)}), flush=True)


if __name__ == "__main__":
    main()
