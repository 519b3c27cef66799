"""Finds replicas that the routing leaves idle while another replica of their service is busy."""

from collections.abc import Mapping
from datetime import datetime
from statistics import mean

from clickhouse_byoc.common.prometheus import Prometheus
from clickhouse_byoc.controller.autoscaler.load_history import LAG, batches, minute_at
from clickhouse_byoc.controller.autoscaler.samples import CPU, by_replica, query_minutes
from clickhouse_byoc.controller.autoscaler.service_size import ServiceSizing
from clickhouse_byoc.controller.cluster import Key

WINDOW_MINUTES = 10
BUSY_SHARE = 0.5
"""A replica is busy above this share of its CPUs."""
IDLE_SHARE = 1 / 3
"""A replica is idle below this share of the busiest one's load: it still fetches and merges."""


def find_cpu_cores(
    prometheus: Prometheus, subjects: Mapping[Key, ServiceSizing], now: datetime
) -> dict[Key, dict[str, float]]:
    """Returns the recent load by serving replica, for the services where it is known for all."""
    last, loads = minute_at(now - LAG), {}
    for batch in batches(subjects):
        names = "|".join(key.name for key in batch)
        selector = f'{CPU}{{namespace="{batch[0].namespace}",service=~"{names}"}}'
        series = by_replica(query_minutes(prometheus, selector, last + 1 - WINDOW_MINUTES, last))
        for key in batch:
            serving = [each.rid for each in subjects[key].reported.status.replicas if each.serving]
            if serving and all(series.get((key.name, rid)) for rid in serving):
                loads[key] = {rid: mean(series[key.name, rid].values()) for rid in serving}
    return loads


def idle_replicas(cores: Mapping[str, float]) -> tuple[str, ...]:
    return tuple(rid for rid in sorted(cores) if cores[rid] < IDLE_SHARE * max(cores.values()))


def is_busy(cores: Mapping[str, float], cpus: int) -> bool:
    return max(cores.values(), default=0) > BUSY_SHARE * cpus
