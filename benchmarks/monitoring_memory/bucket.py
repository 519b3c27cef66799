"""The compactor, the store gateway and the querier on the series of all replicas."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

import httpx2

from benchmarks.monitoring_memory.measuring import (
    program_path,
    run_container,
    wait_until_ready,
)
from benchmarks.monitoring_memory.series import (
    HOUR_S,
    REPLICA_LABEL,
    SERIES_OF_REPLICA,
    START_S,
    replica_labels,
)
from clickhouse_byoc.common.prometheus import Prometheus
from clickhouse_byoc.local.go_tools import THANOS
from tests.components.kubernetes.thanos import arguments
from tests.engine import Run
from tests.ingress.proxy import free_address
from tests.programs import program
from tests.waiting import wait_for

SERVICES_OF_BLOCK = 50
QUERIES = ("sum by (service) (metric_0)", 'count({service="s0"})')
"""The first reads one metric of all services, the second all metrics of one service."""


def measure_bucket(plan: Run, services: int, folder: Path) -> None:
    """Merges the series of all replicas into one block, then queries it."""
    fill_bucket(services, folder)
    name_bucket(folder)
    address = free_address()
    argv = arguments(plan, "thanos-compactor", folder, address, address)
    once = [*(each for each in argv if each != "--wait"), "--consistency-delay=0s"]
    with run_container(plan, "thanos-compactor", [program_path(THANOS), *once]) as compactor:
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


def write_blocks(folder: Path, samples: Iterable[str]) -> list[Path]:
    """Writes the samples to the bucket in as few blocks as possible."""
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
    """Yields every series with one sample."""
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


@contextmanager
def querier(plan: Run, folder: Path, *sidecars: str) -> Iterator[Prometheus]:
    """Runs a querier together with a store gateway."""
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
            running.enter_context(run_container(plan, name, [program_path(THANOS), *argv]))
            wait_until_ready(f"http://{address}:10902")
        yield Prometheus(f"http://{query}:10902", client=httpx2.Client(timeout=120))
