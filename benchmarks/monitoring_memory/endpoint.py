"""The metrics endpoint while a customer scrapes it."""

from __future__ import annotations

import sys
import time
from pathlib import Path

import httpx2

from benchmarks.monitoring_memory.measuring import (
    run_container,
    wait_for_series,
)
from benchmarks.monitoring_memory.series import (
    START_S,
    replica_labels,
)
from clickhouse_byoc.contract.ports import METRICS_ENDPOINT_PORT
from clickhouse_byoc.telemetry.metrics_endpoint import CACHE_TTL_S
from tests.components.kubernetes.baseline import (
    everything,
)
from tests.ingress.proxy import free_address
from tests.metrics_server import metrics_server

OFFERED_OF_REPLICA = 85
"""Series at the metrics endpoint, with the replica's share of the service's query durations."""


def measure_endpoint(services: int, folder: Path) -> None:
    """A server with a fixed page stands in for Prometheus."""
    address, replicas = free_address(), replica_labels(range(services))
    page = "".join(
        f'ClickHouseProfileEvents_SomethingCounted{n}{{{labels},replica="b1c2d3",'
        f'deployment="acme",prometheus_replica="prometheus-0",region="us-east-1"}} 1 {START_S}000\n'
        for n in range(OFFERED_OF_REPLICA)
        for labels in replicas
    )
    # Make the names as long as those of real pods and nodes.
    page = page.replace('pod="', 'pod="warehouse-analytics-b1c2d3-')
    page = page.replace('node="', 'node="ip-10-0-100-100.eu-central-1.compute.internal')
    (folder / "tokens").write_text("token")
    argv = [sys.executable, "-m", "control.telemetry.metrics_endpoint", f"--address={address}"]
    with metrics_server(address, page.encode()) as source:
        env = {"PROMETHEUS_URL": f"http://{source}", "TOKENS_FILE": str(folder / "tokens")}
        with run_container(everything(), "metrics-endpoint", argv, **env):
            wait_for_series(f"http://{address}:8080/metrics", "byoc_metrics_endpoint")
            url = f"http://{address}:{METRICS_ENDPOINT_PORT}/metrics"
            for _ in range(3):
                with httpx2.Client(trust_env=False, timeout=120) as client:
                    text = client.get(url, headers={"Authorization": "Bearer token"}).text
                if text.count("hostname=") != OFFERED_OF_REPLICA * len(replicas):
                    raise SystemExit(f"the page is not complete: {text[:200]}")
                time.sleep(CACHE_TTL_S)
