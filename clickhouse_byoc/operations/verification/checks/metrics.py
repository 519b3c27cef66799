"""Prometheus has the metrics of the scratch warehouse, and reaches the platform's targets."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import closing, contextmanager
from dataclasses import dataclass
from datetime import timedelta

from clickhouse_byoc.common.prometheus import MetricsError, Prometheus
from clickhouse_byoc.errors import UnreachableError
from clickhouse_byoc.operations.metrics import connect_prometheus
from clickhouse_byoc.operations.verification.checks.check import Check
from clickhouse_byoc.operations.verification.results import Status, Verdict, failed, ok
from clickhouse_byoc.operations.verification.scratch import Scratch
from clickhouse_byoc.operations.verification.site import Site

SCRAPE_TIMEOUT = timedelta(seconds=90)
SERIES = {
    "the replicas": 'ClickHouseProfileEvents_Query{{warehouse="{run}"}}',
    "Keeper": 'up{{app="clickhouse-keeper", warehouse="{run}"}} == 1',
    "the state exporter": 'byoc_service_phase{{warehouse="{run}"}}',
    "the kubelets": 'container_memory_working_set_bytes{{pod=~"{run}-.*"}}',
}
DOWN_TARGETS_QUERY = (
    'count by (job, app) (max_over_time(up{warehouse=""}[1m]) == 0 and up offset 2m)'
)
"""Ignores the pods of other warehouses, and nodes that have just been added."""
TARGETS = (
    "Check the pods with `byoc status`, and the network policies with `byoc drift`. Prometheus"
    " shows the error of each target: docs/monitoring.md."
)


@dataclass(frozen=True, kw_only=True)
class ScrapeResult:
    series: Mapping[str, int]
    """The number of series from each source."""
    down: tuple[str, ...] = ()


def observe_metrics(scratch: Scratch) -> ScrapeResult:
    scratch.poller.show("waiting for the next scrape")
    with open_prometheus(connect_prometheus(scratch.cluster)) as prometheus:
        return scratch.poller.settle(
            lambda: read_series(prometheus, scratch.name),
            lambda seen: judge_metrics(seen).status is Status.OK,
            SCRAPE_TIMEOUT,
        )


@contextmanager
def open_prometheus(prometheus: Prometheus) -> Iterator[Prometheus]:
    try:
        with closing(prometheus):
            yield prometheus
    except MetricsError as error:
        raise UnreachableError(f"{error}.") from error


def read_series(prometheus: Prometheus, run: str) -> ScrapeResult:
    return ScrapeResult(
        series={
            source: len(list(prometheus.now(query.format(run=run))))
            for source, query in SERIES.items()
        },
        down=tuple(
            sorted(each.get("app") or each["job"] for each, _ in prometheus.now(DOWN_TARGETS_QUERY))
        ),
    )


def judge_metrics(seen: ScrapeResult) -> Verdict:
    if missing := [source for source, count in seen.series.items() if not count]:
        return failed(f"Prometheus has no metrics from {', '.join(missing)}.", TARGETS)
    if seen.down:
        return failed(f"Prometheus cannot scrape {', '.join(seen.down)}.", TARGETS)
    return ok("Prometheus has metrics of the new pods, and scrapes all of the platform.")


def without_monitoring(site: Site) -> str:
    return "" if site.has_monitoring else "byoc:monitoring.enabled is false."


METRICS = Check(
    name="metrics",
    observe=observe_metrics,
    judge=judge_metrics,
    remedy=TARGETS,
    obstacle=without_monitoring,
)
