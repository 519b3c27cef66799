"""Usage from the metrics in a genuine Prometheus."""

from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest

from clickhouse_byoc.common.prometheus import Prometheus
from clickhouse_byoc.server.usage.sources import SCRAPE_S, measured_hours
from clickhouse_byoc.telemetry.hourly_usage import GIB, StorageUsage, Usage
from tests.genuine_prometheus import PastSeries, prometheus_with

HOUR = timedelta(hours=1)
SAMPLES = 60
"""In an hour of the test. The deployment's Prometheus has four times as many."""


def test_each_sample_counts_in_one_hour(tmp_path: Path) -> None:
    first = datetime.now(UTC).replace(minute=0, second=0, microsecond=0) - 3 * HOUR
    minutes = range(int(first.timestamp()) // 60 + 1, int(first.timestamp()) // 60 + 91)
    service = {"warehouse": "main", "service": "primary"}
    values = {
        "up": ({"app": "usage-scraper"}, 1),
        "byoc_service_allocated_cpus": (service, 4),
        "byoc_service_allocated_memory_bytes": (service, 16 * GIB),
        "byoc_service_allocated_replicas": (service, 2),
        "byoc_warehouse_data_bytes": ({"warehouse": "main"}, 3 * GIB),
        "byoc_warehouse_backup_bytes": ({"warehouse": "main"}, GIB),
    }
    past = [
        PastSeries(name=name, labels=labels, values=dict.fromkeys(minutes, value))
        for name, (labels, value) in values.items()
    ]
    with prometheus_with(tmp_path, past) as url:
        whole, half = measured_hours(Prometheus(url), first, first + 3 * HOUR)
    measured_s = SAMPLES * SCRAPE_S
    assert (whole.hour, half.hour) == (first, first + HOUR)
    assert (whole.covered.total_seconds(), half.covered.total_seconds()) == (
        measured_s,
        measured_s / 2,
    )
    assert whole.services["main", "primary"] == Usage(
        cpu_core_seconds=pytest.approx(4 * measured_s),
        memory_gib_seconds=pytest.approx(16 * measured_s),
        replica_seconds=pytest.approx(2 * measured_s),
    )
    assert half.warehouses["main"] == StorageUsage(
        data_gib_seconds=pytest.approx(3 * measured_s / 2),
        backup_gib_seconds=pytest.approx(measured_s / 2),
    )
