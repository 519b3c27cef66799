"""Where the usage of a deployment is recorded, as records of whole hours."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from datetime import UTC, datetime, timedelta
from typing import Any

from clickhouse_byoc.common.prometheus import Prometheus
from clickhouse_byoc.telemetry.hourly_usage import (
    GIB,
    HourlyUsage,
    ServiceName,
    StorageUsage,
    Usage,
    usage_from,
)

HOUR, DAY = timedelta(hours=1), timedelta(days=1)
SCRAPE_S = 15
COVERAGE_QUERY = f'max(sum_over_time(up{{app="usage-scraper"}}[1h])) * {SCRAPE_S}'


def recorded_hours(
    read: Callable[[str], Iterable[Any]], folder: str, first: datetime, end: datetime
) -> Iterator[HourlyUsage]:
    """Reads the operator's bucket, whose records outlive the deployment.

    Both times are full hours; `end` is excluded.
    """
    day = first.replace(hour=0)
    while day < end:
        for usage in map(usage_from, read(f"{folder}/{day:%Y/%m/%d}/")):
            if first <= usage.hour < end:
                yield usage
        day += DAY


def measured_hours(prometheus: Prometheus, first: datetime, end: datetime) -> Iterator[HourlyUsage]:
    """Reads the metrics of the usage scraper from the deployment's own Prometheus."""
    if first >= end:
        return

    def sums(expression: str) -> Iterator[tuple[dict[str, str], datetime, float]]:
        """Yields labels, hour and value. Prometheus stamps an hour with its end."""
        for series in prometheus.range(
            expression,
            start_s=int((first + HOUR).timestamp()),
            end_s=int(end.timestamp()),
            step_s=3600,
        ):
            for at_s, value in series.points:
                yield dict(series.labels), datetime.fromtimestamp(at_s, UTC) - HOUR, float(value)

    covered = {hour: seconds for _, hour, seconds in sums(COVERAGE_QUERY)}
    services: dict[datetime, dict[ServiceName, dict[str, float]]] = defaultdict(dict)
    warehouses: dict[datetime, dict[str, dict[str, float]]] = defaultdict(dict)
    for name in ("cpus", "memory_bytes", "replicas"):
        expression = hourly_sum_query(f"byoc_service_allocated_{name}", "warehouse, service")
        for labels, hour, value in sums(expression):
            names = (labels["warehouse"], labels["service"])
            services[hour].setdefault(names, {})[name] = value
    for name in ("data_bytes", "backup_bytes"):
        expression = hourly_sum_query(f"byoc_warehouse_{name}", "warehouse")
        for labels, hour, value in sums(expression):
            warehouses[hour].setdefault(labels["warehouse"], {})[name] = value
    for hour, seconds in sorted(covered.items()):
        yield HourlyUsage(
            hour=hour,
            covered=timedelta(seconds=min(seconds, 3600)),
            services={
                names: Usage(
                    cpu_core_seconds=found.get("cpus", 0),
                    memory_gib_seconds=found.get("memory_bytes", 0) / GIB,
                    replica_seconds=found.get("replicas", 0),
                )
                for names, found in services[hour].items()
            },
            warehouses={
                name: StorageUsage(
                    data_gib_seconds=found.get("data_bytes", 0) / GIB,
                    backup_gib_seconds=found.get("backup_bytes", 0) / GIB,
                )
                for name, found in warehouses[hour].items()
            },
        )


def hourly_sum_query(metric: str, labels: str) -> str:
    """Adds up the samples of an hour, each of which covers the time between two scrapes."""
    return f"sum by ({labels}) (sum_over_time({metric}[1h])) * {SCRAPE_S}"
