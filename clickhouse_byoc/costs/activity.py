"""Reads the recent usage of services from their servers' counters in Prometheus."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence

from clickhouse_byoc.common.prometheus import Prometheus
from clickhouse_byoc.contract.server_cloud import StorageType
from clickhouse_byoc.contract.service_spec import GIB
from clickhouse_byoc.costs.bill import Activity

FETCHED = ("ReadWriteBufferFromHTTPBytes",)
COUNTERS: Mapping[StorageType, Mapping[str, Sequence[str]]] = {
    StorageType.S3: {
        "writes": (
            *("DiskS3PutObject", "DiskS3CopyObject", "DiskS3ListObjects", "DiskS3UploadPart"),
            *("DiskS3UploadPartCopy", "DiskS3CreateMultipartUpload"),
            "DiskS3CompleteMultipartUpload",
        ),
        "reads": ("DiskS3GetObject", "DiskS3HeadObject"),
        "written_bytes": ("WriteBufferFromS3Bytes",),
        "fetched_bytes": FETCHED,
    },
    StorageType.BLOB: {
        "writes": (
            *("DiskAzureUpload", "DiskAzureStageBlock", "DiskAzureCommitBlockList"),
            *("DiskAzureCopyObject", "DiskAzureListObjects"),
        ),
        "reads": ("DiskAzureGetObject", "DiskAzureGetProperties"),
        # No event counts the uploaded bytes. All but fetched parts pass through the cache.
        "written_bytes": ("CachedWriteBufferCacheWriteBytes",),
        "fetched_bytes": FETCHED,
    },
}
"""Events of the server, by the field of Activity. The clouds do not charge for deletions."""
SERVERS, BY_SERVICE = '{app="clickhouse-server"}', "by (warehouse, service)"
JUST_STARTED_S = 120


def read_activity(prometheus: Prometheus, storage: StorageType, hours: int) -> dict[str, Activity]:
    """Returns the activity of each service, over fewer hours if it or Prometheus is newer.

    Raises MetricsError.
    """
    window = f"{hours}h"
    memory = f"max {BY_SERVICE} (byoc_service_allocated_memory_bytes)"
    wanted = f"max {BY_SERVICE} (byoc_service_replicas_wanted)"
    queries = f'sum {BY_SERVICE} (increase(byoc_query_duration_seconds_bucket{{le="+Inf"}}[1h]))'
    minutes = by_service(prometheus, f"count_over_time(({wanted})[{window}:1m])")
    byte_minutes = by_service(prometheus, f"sum_over_time(({memory})[{window}:1m])")
    busy_hours = by_service(prometheus, f"count_over_time(({queries} > 0)[{window}:1h])")
    counts: dict[str, dict[str, float]] = defaultdict(lambda: defaultdict(float))
    for field, events in COUNTERS[storage].items():
        for event in events:
            for name, value in by_service(prometheus, count_of(event, window)).items():
                counts[name][field] += value
    return {
        name: Activity(
            hours=observed / 60,
            memory_gib=byte_minutes.get(name, 0) / observed / GIB,
            quiet_share=max(1 - busy_hours.get(name, 0) * 60 / observed, 0),
            **counts[name],
        )
        for name, observed in minutes.items()
    }


def count_of(event: str, window: str) -> str:
    """`increase` misses what a new replica did before its first scrape, such as a small copy."""
    series = f"ClickHouseProfileEvents_{event}{SERVERS}"
    started = f"min_over_time(ClickHouseAsyncMetrics_Uptime{SERVERS}[{window}]) < {JUST_STARTED_S}"
    first = f"min_over_time({series}[{window}]) and on (pod, instance) {started}"
    grown = f"increase({series}[{window}])"
    return f"sum {BY_SERVICE} (({grown} + ({first})) or {grown} or ({first}))"


def by_service(prometheus: Prometheus, query: str) -> dict[str, float]:
    return {labels.get("service", ""): value for labels, value in prometheus.now(query)}
