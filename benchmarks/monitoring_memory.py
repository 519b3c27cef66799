"""Peak memory of the parts of monitoring for a number of services, against their limits. The
genuine programs run with the product's arguments."""

from __future__ import annotations

import argparse
import json
import os
import random
import shutil
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import replace
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from itertools import accumulate
from pathlib import Path
from typing import Any

import httpx
import psutil
import yaml
from lightkube.utils.quantity import parse_quantity

from benchmarks.many_services import made_bare
from benchmarks.simulated_cluster import simulated_cluster
from components.aws.cloud import s3
from components.kubernetes.monitoring import LongTermArgs, PrometheusArgs
from components.kubernetes.monitoring.scrape_config import SCRAPE_INTERVAL
from components.kubernetes.monitoring.telemetry import EXPORTERS
from control.contract.ports import METRICS_ENDPOINT_PORT
from control.prometheus import Prometheus
from control.telemetry.metrics_endpoint import KEPT_S
from control.telemetry.service_samples import LABEL
from local.cache import cache_dir
from local.go_tools import KUBE_STATE_METRICS, THANOS, GoTool, ensure_built
from tests.components.kubernetes.baseline import (
    MONITORING,
    containers,
    everything,
    found,
    monitoring,
)
from tests.components.kubernetes.test_prometheus_runs import in_folder
from tests.components.kubernetes.test_thanos_runs import PARTS, arguments, is_ready
from tests.control.ingress.proxy import free_address
from tests.engine import Run
from tests.programs import program
from tests.waiting import wait_for

REPLICAS, SERIES_OF_REPLICA, SERVICES_OF_BLOCK = 2, 3315, 50
OFFERED_OF_REPLICA = 85
"""Series at the metrics endpoint, with the replica's share of the service's query durations."""
HOUR_S, DAY_S = 3600, 86400
START_S = (int(time.time()) // DAY_S - 3) * DAY_S
QUERIES = ("sum by (service) (metric_0)", 'count({service="s0"})')
"""One metric of all services, and all metrics of one."""
CHART, POINTS = "sum by (service) (rate(work[5m]))", 200
SCRAPES = 8
KINDS = PARTS | {"prometheus": "StatefulSet"}
REPLICA_LABEL = {"prometheus_replica": "prometheus-0"}


def main() -> None:
    measures = {
        "prometheus": measure_prometheus,
        "bucket": measure_bucket,
        "chart": lambda plan, services, folder: measure_chart(plan, services, folder, asked.days),
        "exporters": measure_exporters,
        "endpoint": lambda _, services, folder: measure_endpoint(services, folder),
    }
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("part", choices=measures)
    parser.add_argument("--services", type=int, default=100)
    parser.add_argument("--days", type=int, default=14, help="length of the chart")
    parser.add_argument("--memory-gib", type=int, default=2)
    parser.add_argument("--long-term-memory-gib", type=int, default=1)
    asked = parser.parse_args()
    settings = replace(
        MONITORING,
        prometheus=PrometheusArgs(memory=f"{asked.memory_gib}Gi"),
        thanos=s3("unused", "us-east-1", None),
        long_term=LongTermArgs(memory_gib=asked.long_term_memory_gib),
    )
    with tempfile.TemporaryDirectory() as folder:
        measures[asked.part](monitoring(settings), asked.services, Path(folder))


def built(tool: GoTool) -> str:
    return str(ensure_built(tool, cache_dir(os.environ), os.environ, print))


@contextmanager
def measured(plan: Run, name: str, argv: list[str], **env: str) -> Iterator[psutil.Popen]:
    container = container_of(plan, name)
    env |= {
        each["name"]: each["value"] for each in container["env"] if each["name"] == "GOMEMLIMIT"
    }
    process = psutil.Popen(argv, env=env, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    with ThreadPoolExecutor(1) as pool:
        watching = pool.submit(peak_bytes, process)
        try:
            yield process
        finally:
            with suppress(psutil.NoSuchProcess):
                process.kill()
            process.wait()
    limit = container["resources"]["limits"]["memory"]
    ratio = watching.result() / int(parse_quantity(limit) or 0)
    print(f"{name}: {watching.result() / 2**20:.0f} MiB; limit {limit}; ratio {ratio:.2f}")


def container_of(plan: Run, name: str) -> dict[str, Any]:
    """`name` is that of a workload, or WORKLOAD/CONTAINER for any but its first container."""
    workload, _, wanted = name.partition("/")
    described = containers(found(plan, KINDS.get(workload, "Deployment"), workload))
    return next(each for each in described if wanted in ("", each["name"]))


def peak_bytes(process: psutil.Process) -> int:
    """Without mapped files, which the kernel drops before it kills a container."""
    peak = 0
    with suppress(psutil.NoSuchProcess):
        while True:
            memory = process.memory_info()
            peak = max(peak, memory.rss - memory.shared)
            time.sleep(0.05)
    return peak


def replica_labels(services: Iterable[int]) -> list[str]:
    return [
        f'app="clickhouse-server",instance="{service}.{replica}:9363",job="pods",'
        f'namespace="clickhouse",node="n{service}",pod="s{service}-{replica}",'
        f'service="s{service}",warehouse="w{service // 5}"'
        for service in services
        for replica in range(REPLICAS)
    ]


@contextmanager
def serving(address: str, page: bytes) -> Iterator[str]:
    """Answers every request with `page`; yields its address and port."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response(200)
            self.send_header("Content-Type", "text/plain; version=0.0.4")
            self.end_headers()
            self.wfile.write(page)

        def log_message(self, format: str, *args: object) -> None: ...

    with ThreadingHTTPServer((address, 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"{address}:{server.server_port}"
        finally:
            server.shutdown()


def prometheus(plan: Run, folder: Path, address: str, jobs: Sequence[object]) -> list[str]:
    """With other targets than the product's, and without rules."""
    interval = f"{SCRAPE_INTERVAL.seconds}s"
    config = {
        "global": {"scrape_interval": interval, "external_labels": REPLICA_LABEL},
        "scrape_configs": list(jobs),
    }
    (folder / "etc" / "prometheus").mkdir(parents=True, exist_ok=True)
    (folder / "etc" / "prometheus" / "prometheus.yaml").write_text(yaml.safe_dump(config))
    flags = in_folder(container_of(plan, "prometheus")["args"], folder, {"LISTEN_ADDRESS": address})
    return [program("prometheus"), *flags]


def measure_prometheus(plan: Run, services: int, folder: Path) -> None:
    """CPU is counted after the first scrapes, which create the series."""
    address, interval_s = free_address(), SCRAPE_INTERVAL.seconds
    names = (f"ClickHouseProfileEvents_SomethingCounted{n}" for n in range(SERIES_OF_REPLICA))
    page = "".join(f"# HELP {n} {'word ' * 20}\n# TYPE {n} counter\n{n} 1\n" for n in names)
    with serving(address, page.encode()) as target:
        groups = [
            {"targets": [target], "labels": dict(LABEL.findall(labels))}
            for labels in replica_labels(range(services))
        ]
        argv = prometheus(plan, folder, address, [{"job_name": "pods", "static_configs": groups}])
        with measured(plan, "prometheus", argv) as process:
            time.sleep(4 * interval_s)
            before_s = sum(process.cpu_times()[:2])
            time.sleep(SCRAPES * interval_s)
            cores = (sum(process.cpu_times()[:2]) - before_s) / (SCRAPES * interval_s)
            up = Prometheus(f"http://{address}:9090").now("sum(min_over_time(up[2m]))")
            if [value for _, value in up] != [len(groups)]:
                raise SystemExit("some scrapes failed; the machine is too busy")
    print(f"prometheus: {cores:.3f} CPUs")


def write_blocks(folder: Path, samples: Iterable[str]) -> list[Path]:
    """Into the bucket, as few as possible."""
    with (folder / "samples.txt").open("w") as file:
        file.writelines(samples)
        file.write("# EOF\n")
    make = [program("promtool"), "tsdb", "create-blocks-from", "--max-block-duration=54h"]
    subprocess.run(
        [*make, "openmetrics", "samples.txt", "new"], cwd=folder, check=True, capture_output=True
    )
    (folder / "bucket").mkdir(exist_ok=True)
    source = {"labels": REPLICA_LABEL, "source": "sidecar"}
    blocks = []
    for meta in list(folder.glob("new/*/meta.json")):
        meta.write_text(json.dumps(json.loads(meta.read_text()) | {"thanos": source}))
        blocks.append(meta.parent.rename(folder / "bucket" / meta.parent.name))
    return blocks


def name_bucket(folder: Path) -> None:
    store = {"type": "FILESYSTEM", "config": {"directory": str(folder / "bucket")}}
    for config in (folder / "etc" / "thanos", folder / "etc" / "prometheus"):
        config.mkdir(parents=True, exist_ok=True)
        (config / "objstore.yaml").write_text(json.dumps(store))


def all_series(services: Iterable[int], at_s: int) -> Iterator[str]:
    """With one sample each."""
    for labels in replica_labels(services):
        yield "".join(f"metric_{n}{{{labels}}} 1 {at_s}\n" for n in range(SERIES_OF_REPLICA))


def fill_bucket(services: int, folder: Path) -> None:
    """The compactor only merges the blocks of a period when later ones exist."""
    step = min(SERVICES_OF_BLOCK, services // 2)
    for first in range(0, services, step):
        part = range(services)[first : first + step]
        write_blocks(folder, all_series(part, START_S + first // step))
    for hours in (9, 11):
        write_blocks(folder, all_series(range(1), START_S + hours * HOUR_S))


def measure_bucket(plan: Run, services: int, folder: Path) -> None:
    """All series of all replicas are merged into one block, which is then read."""
    fill_bucket(services, folder)
    name_bucket(folder)
    address = free_address()
    argv = arguments(plan, "thanos-compactor", folder, address, address)
    once = [*(each for each in argv if each != "--wait"), "--consistency-delay=0s"]
    with measured(plan, "thanos-compactor", [built(THANOS), *once]) as compactor:
        if compactor.wait() or not any(folder.glob("bucket/*/deletion-mark.json")):
            raise SystemExit("the compactor did not merge the blocks")
    with querier(plan, folder) as thanos:
        at_s = START_S + 240

        def sizes() -> list[int]:
            return [
                len(list(thanos.range(each, start_s=at_s, end_s=at_s, step_s=60)))
                for each in QUERIES
            ]

        wait_for(lambda: sizes() == [services, 1], within_s=30, what="complete answers")
        largest = max(each.stat().st_size for each in folder.glob("var/*/*/index-header"))
    print(f"thanos-store: {largest / 2**20:.2f} MiB on its volume for the largest block")


@contextmanager
def querier(plan: Run, folder: Path, *sidecars: str) -> Iterator[Prometheus]:
    """With a store gateway."""
    network = free_address().rpartition(".")[0]
    store, query = f"{network}.1", f"{network}.2"
    asked = [{"address": f"{each}:10901"} for each in (store, *sidecars)]
    endpoints = f"--endpoint.sd-config={json.dumps({'endpoints': asked})}"
    with ExitStack() as running:
        for name, address in (("thanos-store", store), ("thanos-query", query)):
            argv = [
                endpoints if each.startswith("--endpoint.") else each
                for each in arguments(plan, name, folder, address, store)
            ]
            running.enter_context(measured(plan, name, [built(THANOS), *argv]))
            wait_until_ready(f"http://{address}:10902")
        yield Prometheus(f"http://{query}:10902", client=httpx.Client(timeout=120))


def counter_samples(services: int, moments_s: range) -> Iterator[str]:
    """A counter that grows irregularly, so that it does not compress to nothing."""
    chance = random.Random(1)
    for service in range(services):
        for replica in range(REPLICAS):
            name = f'work{{pod="{replica}",service="s{service}"}}'
            values = accumulate(chance.choices(range(1000), k=len(moments_s)))
            yield "".join(f"{name} {n} {at}\n" for n, at in zip(values, moments_s, strict=True))


def fill_history(services: int, folder: Path, days: int) -> None:
    for start_s in range(START_S - days * DAY_S, START_S, DAY_S):
        day = range(start_s, start_s + DAY_S, SCRAPE_INTERVAL.seconds)
        write_blocks(folder, counter_samples(services, day))


def measure_chart(plan: Run, services: int, folder: Path, days: int) -> None:
    """One metric of all services. Prometheus and the bucket both have all of its samples."""
    fill_history(services, folder, days)
    name_bucket(folder)
    shutil.copytree(folder / "bucket", folder / "prometheus")
    address = f"{free_address().rpartition('.')[0]}.3"
    values = {"LISTEN_ADDRESS": address, "POD_IP": address}
    flags = in_folder(container_of(plan, "prometheus/thanos")["args"], folder, values)
    with measured(plan, "prometheus", prometheus(plan, folder, address, ())):
        wait_until_ready(f"http://{address}:9090")
        with measured(plan, "prometheus/thanos", [built(THANOS), *flags]):
            wait_until_ready(f"http://{address}:10902")
            with querier(plan, folder, address) as thanos:
                draw_chart(thanos, services, days)


def draw_chart(thanos: Prometheus, services: int, days: int) -> None:
    """Three times, as a dashboard that is refreshed."""
    form = {
        "query": CHART,
        "start": str(START_S - days * DAY_S),
        "end": str(START_S),
        "step": str(days * DAY_S // POINTS),
        "partial_response": "false",
    }
    wait_for(
        lambda: len(thanos.client.get(f"{thanos.url}/api/v1/stores").json()["data"]) == 2,
        within_s=30,
        what="the sidecar and the store gateway",
    )
    for _ in range(3):
        if len(thanos.ask("/api/v1/query_range", form)["data"]["result"]) != services:
            raise SystemExit("the chart lacks services")


def measure_endpoint(services: int, folder: Path) -> None:
    """A server with a fixed page stands in for Prometheus."""
    address, replicas = free_address(), replica_labels(range(services))
    page = "".join(
        f'ClickHouseProfileEvents_SomethingCounted{n}{{{labels},replica="b1c2d3",'
        f'deployment="acme",prometheus_replica="prometheus-0",region="us-east-1"}} 1 {START_S}000\n'
        for n in range(OFFERED_OF_REPLICA)
        for labels in replicas
    )
    # As long as the names of real pods and nodes.
    page = page.replace('pod="', 'pod="warehouse-analytics-b1c2d3-')
    page = page.replace('node="', 'node="ip-10-0-100-100.eu-central-1.compute.internal')
    (folder / "tokens").write_text("token")
    argv = [sys.executable, "-m", "control.telemetry.metrics_endpoint", f"--address={address}"]
    with serving(address, page.encode()) as source:
        env = {"PROMETHEUS_URL": f"http://{source}", "TOKENS_FILE": str(folder / "tokens")}
        with measured(everything(), "metrics-endpoint", argv, **env):
            wait_for_series(f"http://{address}:8080/metrics", "byoc_metrics_endpoint")
            url = f"http://{address}:{METRICS_ENDPOINT_PORT}/metrics"
            for _ in range(3):
                with httpx.Client(trust_env=False, timeout=120) as client:
                    text = client.get(url, headers={"Authorization": "Bearer token"}).text
                if text.count("hostname=") != OFFERED_OF_REPLICA * len(replicas):
                    raise SystemExit(f"the page is not complete: {text[:200]}")
                time.sleep(KEPT_S)


def wait_until_ready(url: str) -> None:
    wait_for(lambda: is_ready(url), within_s=60, what=url)


def kube_state_metrics(plan: Run, folder: Path, address: str) -> list[str]:
    name = KUBE_STATE_METRICS.name
    (folder / "etc" / name).mkdir(parents=True)
    for file, text in found(plan, "ConfigMap", name)["data"].items():
        (folder / "etc" / name / file).write_text(text)
    (container,) = containers(found(plan, "Deployment", name))
    return [
        built(KUBE_STATE_METRICS),
        *in_folder(container["args"], folder, {"LISTEN_ADDRESS": address}),
    ]


def measure_exporters(plan: Run, services: int, folder: Path) -> None:
    """On a genuine API server with simulated pods."""
    network = free_address().rpartition(".")[0]
    with simulated_cluster() as (client, api), ExitStack() as running:
        made_bare(client, services, REPLICAS)
        argv = [*kube_state_metrics(plan, folder, f"{network}.1"), f"--kubeconfig={api.kubeconfig}"]
        running.enter_context(measured(plan, KUBE_STATE_METRICS.name, argv))
        for number, each in enumerate(EXPORTERS, start=2):
            argv = [sys.executable, "-m", each.module, f"--address={network}.{number}"]
            running.enter_context(
                measured(plan, each.account, argv, KUBECONFIG=str(api.kubeconfig))
            )
        for _ in range(15):
            for number in range(1, len(EXPORTERS) + 2):
                wait_for_series(f"http://{network}.{number}:8080/metrics", f"s{services - 1}")
            time.sleep(2)


def wait_for_series(url: str, service: str) -> None:
    def exist() -> bool:
        with suppress(httpx.TransportError):
            return service in httpx.get(url, trust_env=False).text
        return False

    wait_for(exist, within_s=15, what=f"series of {service} at {url}")


if __name__ == "__main__":
    main()
