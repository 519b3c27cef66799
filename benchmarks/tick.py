"""Times one autoscaling tick over services with three replicas, and its reaction to a rise.

The cluster and Prometheus are in memory, and the time spent in them is subtracted.
"""

from __future__ import annotations

import argparse
import json
import math
import re
import statistics
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from typing import Any
from urllib.parse import parse_qs

import httpx2
import numpy as np
from prometheus_client import CollectorRegistry

from clickhouse_byoc.common.prometheus import Prometheus
from clickhouse_byoc.controller.autoscaler.autoscaler import TICK_INTERVAL, Autoscaler
from clickhouse_byoc.controller.autoscaler.load_history import LoadHistory
from clickhouse_byoc.controller.autoscaler.metrics import AutoscalerMetrics
from clickhouse_byoc.controller.autoscaler.samples import ALIVE, CPU, INFO, QUERY, RESIDENT
from clickhouse_byoc.controller.autoscaler.window_store import KIB, WINDOW_MINUTES
from clickhouse_byoc.controller.cluster import Key
from clickhouse_byoc.controller.kubernetes.client import SERVICE, KubeClient
from clickhouse_byoc.scaling.sizing import GIB
from tests.simulate.window_rows import put_row

NAMESPACE, REPLICAS, TICKS = "clickhouse", 3, 5
NOW = datetime(2026, 5, 4, 12, tzinfo=UTC)
UNITS, QUIET_CORES, BUSY_CORES = 4, 2.0, 3.8
RATE_S = 120
"""The recording rules average CPU over this window."""
NAMES = re.compile(r'service=~"([^"]*)"')

Load = Callable[[int], float]
"""Returns the cores that each replica uses at a Unix time."""


@dataclass
class OwnTime:
    """Time spent in an in-memory fake, whose real counterpart would run in another process."""

    spent_s: float = 0.0


@dataclass
class MemoryMetrics:
    """Answers range queries in Prometheus' response format."""

    load: Load
    own: OwnTime
    now_s: Callable[[], float]
    bytes_sent: int = 0

    def client(self) -> Prometheus:
        transport = httpx2.MockTransport(self.answer)
        return Prometheus("http://prometheus", client=httpx2.Client(transport=transport))

    def answer(self, request: httpx2.Request) -> httpx2.Response:
        began_s = time.process_time()
        form = {name: found[0] for name, found in parse_qs(request.content.decode()).items()}
        content = json.dumps(
            {"status": "success", "data": {"resultType": "matrix", "result": [*self.series(form)]}}
        ).encode()
        self.bytes_sent += len(content)
        response = httpx2.Response(200, content=content)
        self.own.spent_s += time.process_time() - began_s
        return response

    def series(self, form: dict[str, str]) -> Iterator[dict[str, Any]]:
        query = form["query"]
        moments = [
            at
            for at in range(int(form["start"]), int(form["end"]) + 1, int(form["step"]))
            if at <= self.now_s()
        ]
        if ALIVE in query:
            yield {"metric": {}, "values": [(at, "1") for at in moments]}
            return
        values = {
            INFO: lambda at: 1.0,
            CPU: self.load,
            RESIDENT: lambda at: 4.0 * GIB,
            QUERY: lambda at: 1.0 * GIB,
        }
        told = next((value for name, value in values.items() if f"{name}{{" in query), None)
        found = NAMES.search(query)
        if told is None or found is None:
            return
        points = [(at, str(told(at))) for at in moments]
        for service in found.group(1).split("|"):
            for replica in range(REPLICAS):
                labels = {"service": service, "replica": f"r{replica}", "pod": f"{service}-r"}
                yield {"metric": labels, "values": points}


@dataclass
class MemoryCluster:
    """An in-memory cluster whose services are in a steady state."""

    services: dict[str, dict[str, Any]]
    own: OwnTime = field(default_factory=OwnTime)
    writes: int = 0

    def list(self, kind: str, namespace: str, labels: Any) -> list[dict[str, Any]]:
        return list(self.services.values()) if kind == SERVICE else []

    def find(self, kind: str, namespace: str, name: str) -> dict[str, Any]:
        return self.services[name]

    def patch(self, kind: str, namespace: str, name: str, change: dict[str, Any]) -> None:
        self.writes += 1
        self.services[name]["spec"]["memory"] |= change["spec"].get("memory", {})

    def patch_status(self, kind: str, namespace: str, name: str, status: dict[str, Any]) -> None:
        self.writes += 1
        kept = self.services[name]["status"]
        for part, value in status.items():
            kept[part] = {name: one for name, one in value.items() if one is not None}

    def create(self, document: dict[str, Any]) -> None:
        self.writes += 1


def service(name: str) -> dict[str, Any]:
    replicas = [
        {"rid": f"r{n}", "size": f"{UNITS}u", "serving": True, "phase": "Serving"}
        for n in range(REPLICAS)
    ]
    return {
        "metadata": {
            "name": name,
            "namespace": NAMESPACE,
            "uid": name,
            "generation": 1,
            "creationTimestamp": "2026-01-01T00:00:00Z",
        },
        "spec": {
            "warehouse": "main",
            "role": "primary",
            "replicas": REPLICAS,
            "memory": {"minGib": 8, "maxGib": 120, "gib": UNITS * 4},
            "scaling": {"mode": "apply", "policy": "target_tracking"},
        },
        "status": {"phase": "Running", "replicas": replicas},
    }


@dataclass
class Stage:
    count: int
    load: Load
    now: datetime = NOW

    def __post_init__(self) -> None:
        self.own = OwnTime()
        names = [f"s{number:06}" for number in range(self.count)]
        self.cluster = MemoryCluster({name: service(name) for name in names}, self.own)
        self.metrics = MemoryMetrics(self.load, self.own, lambda: self.now.timestamp())
        self.measured = LoadHistory(self.metrics.client())
        kube: Any = self.cluster
        typed: KubeClient = kube
        self.autoscaler = Autoscaler(
            kube=typed,
            namespace=NAMESPACE,
            measured=self.measured,
            instruments=AutoscalerMetrics(CollectorRegistry()),
            clock=lambda: self.now,
        )

    def tick(self) -> float:
        """CPU seconds of the tick itself."""
        before_s, began_s = self.own.spent_s, time.process_time()
        self.autoscaler.tick()
        took_s = time.process_time() - began_s - (self.own.spent_s - before_s)
        self.now += TICK_INTERVAL
        return took_s


def main() -> None:
    asked = argparse.ArgumentParser()
    asked.add_argument("--services", type=int, nargs="+", default=[100, 1000, 10_000])
    options = asked.parse_args()
    for count in options.services:
        report_ticks(count)
    report_reaction()


def report_ticks(count: int) -> None:
    """The first tick writes every status, which later ones do not."""
    stage = Stage(count, lambda at: QUIET_CORES)
    fill(stage)
    first_s = stage.tick()
    runs_s = [stage.tick() for _ in range(TICKS)]
    took_s = statistics.median(runs_s)
    print(
        f"{count:>6} services: a tick {took_s:7.3f} s of CPU,"
        f" {took_s / count * 1e6:5.0f} us a service, the first with its writes {first_s:.3f} s;"
        f" {stage.metrics.bytes_sent / (TICKS + 1) / 1e6:.1f} MB read from Prometheus"
    )


def fill(stage: Stage) -> None:
    """Loads the history that the controller would have after running for some hours."""
    measured, newest = stage.measured, int(stage.now.timestamp()) // 60 - 2
    keys = [Key(NAMESPACE, name) for name in stage.cluster.services]
    measured.store.keep(keys)
    cores = np.full(measured.store.cpu.shape[1], int(QUIET_CORES * 1000), dtype=np.int32)
    resident = np.full(measured.store.cpu.shape[1], 4 * GIB // KIB, dtype=np.int32)
    for minute in range(newest - WINDOW_MINUTES + 1, newest + 1):
        put_row(measured.store, minute, cpu=cores, resident_kib=resident)
    for key in keys:
        for replica in range(REPLICAS):
            measured.runs.note((key.name, f"r{replica}"), range(newest - 10, newest + 1))
    measured.filled_to = newest


def report_reaction() -> None:
    """Measures the time from a rise in load, at any second of a minute, to a new target size."""
    waits_s = sorted(reaction_s(phase) for phase in range(0, int(TICK_INTERVAL.total_seconds()), 3))
    print(
        f"from a rise of load to another wanted size: median {statistics.median(waits_s):.0f} s,"
        f" longest {waits_s[-1]:.0f} s, of which the rate over {RATE_S} s and two minutes"
        " next to each other are most"
    )


def reaction_s(phase_s: int) -> float:
    rise_s = NOW.timestamp() + 600 + phase_s

    def load(at: int) -> float:
        risen = min(max(at - rise_s, 0), RATE_S) / RATE_S
        return QUIET_CORES + (BUSY_CORES - QUIET_CORES) * risen

    stage = Stage(1, load)
    [document] = stage.cluster.services.values()
    while document["spec"]["memory"]["gib"] == UNITS * 4:
        looked_at = stage.now
        stage.tick()
        if looked_at - NOW > timedelta(hours=1):
            return math.inf
    return looked_at.timestamp() - rise_s


if __name__ == "__main__":
    main()
