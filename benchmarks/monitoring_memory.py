"""Peak memory of Thanos and the exporters for a number of services, against their default
limits. The genuine programs run with the product's arguments."""

from __future__ import annotations

import argparse
import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import replace
from pathlib import Path

import httpx
import psutil
from lightkube.utils.quantity import parse_quantity

from benchmarks.many_services import made_bare
from benchmarks.simulated_cluster import simulated_cluster
from components.aws.cloud import s3
from components.kubernetes.monitoring.telemetry import EXPORTERS
from control.prometheus import Prometheus
from local.cache import cache_dir
from local.go_tools import KUBE_STATE_METRICS, THANOS, GoTool, ensure_built
from tests.components.kubernetes.baseline import MONITORING, containers, found, monitoring
from tests.components.kubernetes.test_prometheus_runs import in_folder
from tests.components.kubernetes.test_thanos_runs import PARTS, arguments, is_ready
from tests.control.ingress.proxy import free_address
from tests.engine import Run
from tests.programs import program
from tests.waiting import wait_for

REPLICAS, SERIES_OF_REPLICA, SERVICES_OF_BLOCK = 2, 3315, 50
HOUR_S, DAY_S = 3600, 86400
START_S = (int(time.time()) // DAY_S - 3) * DAY_S
QUERIES = ("sum by (service) (metric_0)", 'count({service="s0"})')
"""One metric of all services, and all metrics of one."""


def main() -> None:
    measures = {"thanos": measure_thanos, "exporters": measure_exporters}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", choices=measures)
    parser.add_argument("--services", type=int, default=100)
    asked = parser.parse_args()
    plan = monitoring(replace(MONITORING, thanos=s3("unused", "us-east-1", None)))
    with tempfile.TemporaryDirectory() as folder:
        measures[asked.program](plan, asked.services, Path(folder))


def built(tool: GoTool) -> str:
    return str(ensure_built(tool, cache_dir(os.environ), os.environ, print))


@contextmanager
def measured(plan: Run, name: str, argv: list[str], **env: str) -> Iterator[psutil.Popen]:
    (container,) = containers(found(plan, PARTS.get(name, "Deployment"), name))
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


def peak_bytes(process: psutil.Process) -> int:
    """Without mapped files, which the kernel drops before it kills a container."""
    peak = 0
    with suppress(psutil.NoSuchProcess):
        while True:
            memory = process.memory_info()
            peak = max(peak, memory.rss - memory.shared)
            time.sleep(0.05)
    return peak


def write_block(folder: Path, services: range, at_s: int) -> None:
    """With one sample in each series."""
    with (folder / "samples.txt").open("w") as file:
        for service in services:
            for replica in range(REPLICAS):
                labels = (
                    f'app="clickhouse-server",instance="{service}.{replica}:9363",job="pods",'
                    f'namespace="clickhouse",node="n{service}",pod="s{service}-{replica}",'
                    f'service="s{service}",warehouse="w{service // 5}"'
                )
                file.writelines(
                    f"metric_{n}{{{labels}}} 1 {at_s}\n" for n in range(SERIES_OF_REPLICA)
                )
        file.write("# EOF\n")
    make = [program("promtool"), "tsdb", "create-blocks-from", "openmetrics", "samples.txt", "new"]
    subprocess.run(make, cwd=folder, check=True, capture_output=True)
    (meta,) = folder.glob("new/*/meta.json")
    source = {"labels": {"prometheus_replica": "prometheus-0"}, "source": "sidecar"}
    meta.write_text(json.dumps(json.loads(meta.read_text()) | {"thanos": source}))
    shutil.move(meta.parent, folder / "bucket" / meta.parent.name)


def fill_bucket(services: int, folder: Path) -> None:
    """The compactor only merges the blocks of a period when later ones exist."""
    (folder / "bucket").mkdir()
    step = min(SERVICES_OF_BLOCK, services // 2)
    for first in range(0, services, step):
        write_block(folder, range(services)[first : first + step], START_S + first // step)
    for hours in (9, 11):
        write_block(folder, range(1), START_S + hours * HOUR_S)
    store = {"type": "FILESYSTEM", "config": {"directory": str(folder / "bucket")}}
    (folder / "etc" / "thanos").mkdir(parents=True)
    (folder / "etc" / "thanos" / "objstore.yaml").write_text(json.dumps(store))


def measure_thanos(plan: Run, services: int, folder: Path) -> None:
    fill_bucket(services, folder)
    network = free_address().rpartition(".")[0]
    store, query = f"{network}.1", f"{network}.2"
    argv = arguments(plan, "thanos-compactor", folder, store, store)
    once = [*(each for each in argv if each != "--wait"), "--consistency-delay=0s"]
    with measured(plan, "thanos-compactor", [built(THANOS), *once]) as compactor:
        if compactor.wait() or not any(folder.glob("bucket/*/deletion-mark.json")):
            raise SystemExit("the compactor did not merge the blocks")
    with ExitStack() as running:
        for name, address in (("thanos-store", store), ("thanos-query", query)):
            argv = arguments(plan, name, folder, address, store)
            running.enter_context(measured(plan, name, [built(THANOS), *argv]))
            wait_until_ready(f"http://{address}:10902")
        thanos, at_s = Prometheus(f"http://{query}:10902"), START_S + 240

        def sizes() -> list[int]:
            return [
                len(list(thanos.range(each, start_s=at_s, end_s=at_s, step_s=60)))
                for each in QUERIES
            ]

        wait_for(lambda: sizes() == [services, 1], within_s=30, what="complete answers")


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
