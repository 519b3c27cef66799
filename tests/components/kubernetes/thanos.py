"""The arguments of the parts of Thanos, and old samples for them."""

from __future__ import annotations

import subprocess
import time
from pathlib import Path

import httpx2
import yaml

from tests.components.kubernetes.baseline import containers, found
from tests.components.kubernetes.processes import in_folder
from tests.engine import Run
from tests.genuine_prometheus import PastSeries, open_metrics
from tests.programs import program

LAST_YEAR = int(time.time()) // 60 - 300 * 24 * 60
"""Minutes since 1970."""
PAST = PastSeries(
    name="ClickHouseMetrics_Query",
    labels={"service": "main"},
    values={LAST_YEAR + minute: minute for minute in range(60)},
)
PARTS = {
    "thanos-store": "StatefulSet",
    "thanos-compactor": "StatefulSet",
    "thanos-query": "Deployment",
}


def write_past(folder: Path) -> None:
    """Writes blocks into the subfolder `data`."""
    (folder / "past.txt").write_text(open_metrics([PAST]))
    make = [program("promtool"), "tsdb", "create-blocks-from", "openmetrics", "past.txt", "data"]
    subprocess.run(make, cwd=folder, check=True, capture_output=True)


def arguments(seen: Run, part: str, folder: Path, address: str, store: str) -> list[str]:
    """Each part has a volume of its own, and the querier knows the store by its address."""
    (container,) = containers(found(seen, PARTS[part], part))
    endpoints = yaml.safe_dump({"endpoints": [{"address": f"{store}:10901"}]})
    return [
        f"--endpoint.sd-config={endpoints}"
        if each.startswith("--endpoint.sd-config=")
        else each.replace("/var/thanos", f"/var/{part}")
        for each in in_folder(container["args"], folder, {"LISTEN_ADDRESS": address})
    ]


def is_ready(url: str) -> bool:
    try:
        return httpx2.get(f"{url}/-/ready", trust_env=False).status_code == httpx2.codes.OK
    except httpx2.HTTPError:
        return False
