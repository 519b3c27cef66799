"""The series of simulated services."""

from __future__ import annotations

import time
from collections.abc import Iterable

REPLICAS, SERIES_OF_REPLICA = 2, 3315
HOUR_S, DAY_S = 3600, 86400
START_S = (int(time.time()) // DAY_S - 3) * DAY_S
REPLICA_LABEL = {"prometheus_replica": "prometheus-0"}


def replica_labels(services: Iterable[int]) -> list[str]:
    return [
        f'app="clickhouse-server",instance="{service}.{replica}:9363",job="pods",'
        f'namespace="clickhouse",node="n{service}",pod="s{service}-{replica}",'
        f'service="s{service}",warehouse="w{service // 5}"'
        for service in services
        for replica in range(REPLICAS)
    ]
