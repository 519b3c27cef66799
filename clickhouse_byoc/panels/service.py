"""Panels about one service."""

from __future__ import annotations

from datetime import timedelta

from clickhouse_byoc.panels.limits import MAX_LAG_S
from clickhouse_byoc.panels.panel import Board, Limit, Line, Panel, Topic

SERVICE_LABELS = "warehouse, service"
MINUTE = timedelta(minutes=1)


def events(*names: str, divisor: str = "") -> str:
    """Events per second, of all replicas."""
    return " + ".join(
        f"sum by ({SERVICE_LABELS})"
        f" (rate(ClickHouseProfileEvents_{name}{{@scope}}[@window])){divisor}"
        for name in names
    )


def average_seconds(kind: str) -> str:
    return f"{events(f'{kind}QueryTimeMicroseconds')} / ({events(f'{kind}Query')} > 0) / 1e6"


def quantiles(kind: str) -> tuple[Line, ...]:
    """Without queries there is no duration, and the line has a gap."""
    buckets = (
        f"sum by ({SERVICE_LABELS}, le)"
        f' (rate(byoc_query_duration_seconds_bucket{{kind="{kind}",@scope}}[@window]))'
    )
    return tuple(
        Line(name=f"p{percent}", expression=f"histogram_quantile({percent / 100}, {buckets})")
        for percent in (50, 90, 99)
    )


def of_service(metric: str) -> str:
    return f"max by ({SERVICE_LABELS}) ({metric}{{@scope}})"


def of_replica(metric: str) -> str:
    return f"max by ({SERVICE_LABELS}, pod) ({metric}{{@scope}})"


def each_replica(name: str, expression: str) -> Line:
    return Line(name=name, expression=expression, by="pod")


HEALTH = (
    Panel(
        name="replicas",
        title="Replicas",
        question="Do all replicas serve?",
        topic=Topic.HEALTH,
        unit="replicas",
        lines=(
            Line(name="ready", expression=of_service("byoc_service_replicas_ready")),
            Line(name="wanted", expression=of_service("byoc_service_replicas_wanted")),
        ),
    ),
    Panel(
        name="errors",
        title="Failed queries per second",
        question="Do queries fail?",
        topic=Topic.HEALTH,
        unit="queries/s",
        lines=(
            Line(name="failed", expression=events("FailedQuery")),
            Line(name="memory limit", expression=events("QueryMemoryLimitExceeded")),
            Line(name="rejected inserts", expression=events("RejectedInserts")),
        ),
    ),
    Panel(
        name="memoryKills",
        title="Replicas killed for lack of memory",
        question="Does the memory suffice?",
        topic=Topic.HEALTH,
        unit="kills",
        lines=(each_replica("in 5 minutes", of_replica("byoc:replica_oom_kills:increase5m")),),
    ),
    Panel(
        name="replicationLag",
        title="Replication lag",
        question="Do all replicas have the latest data?",
        topic=Topic.HEALTH,
        unit="s",
        lines=(each_replica("lag", of_replica("ClickHouseAsyncMetrics_ReplicasMaxAbsoluteDelay")),),
        limit=Limit(value=MAX_LAG_S),
    ),
    Panel(
        name="readOnlyTables",
        title="Read-only tables",
        question="Can all tables be written?",
        topic=Topic.HEALTH,
        unit="tables",
        lines=(each_replica("read-only", of_replica("ClickHouseMetrics_ReadonlyReplica")),),
        limit=Limit(value=0),
    ),
)

SPEED = (
    Panel(
        name="durations",
        title="Duration of SELECT queries",
        question="How long do readers wait?",
        topic=Topic.SPEED,
        unit="s",
        lines=quantiles("select"),
        sampled_every=MINUTE,
    ),
    Panel(
        name="insertDurations",
        title="Duration of INSERT queries",
        question="How long do writers wait?",
        topic=Topic.SPEED,
        unit="s",
        lines=quantiles("insert"),
        sampled_every=MINUTE,
    ),
    Panel(
        name="latency",
        title="Average duration of queries",
        question="Has the usual query become slower?",
        topic=Topic.SPEED,
        unit="s",
        lines=(
            Line(name="all", expression=average_seconds("")),
            Line(name="select", expression=average_seconds("Select")),
            Line(name="insert", expression=average_seconds("Insert")),
        ),
    ),
    Panel(
        name="queries",
        title="Queries per second",
        question="Is there more work than usual?",
        topic=Topic.SPEED,
        unit="queries/s",
        lines=(
            Line(name="all", expression=events("InitialQuery")),
            Line(name="select", expression=events("InitialSelectQuery")),
            Line(name="insert", expression=events("InsertQuery")),
        ),
    ),
    Panel(
        name="cpu",
        title="CPU",
        question="Is the CPU busy?",
        topic=Topic.SPEED,
        unit="cores",
        lines=(
            each_replica("used", of_replica("byoc:replica_cpu_cores")),
            each_replica(
                "allocated", of_replica("byoc:replica_memory_limit_bytes") + f" / {4 * 1024**3}"
            ),
        ),
    ),
    Panel(
        name="memory",
        title="Memory",
        question="Is the memory full?",
        topic=Topic.SPEED,
        unit="bytes",
        lines=(
            each_replica("used", of_replica("byoc:replica_memory_bytes")),
            each_replica("allocated", of_replica("byoc:replica_memory_limit_bytes")),
        ),
    ),
    Panel(
        name="waiting",
        title="Threads that wait",
        question="What do queries wait for?",
        topic=Topic.SPEED,
        unit="threads",
        lines=(
            Line(name="CPU", expression=events("OSCPUWaitMicroseconds", divisor=" / 1e6")),
            Line(name="disk", expression=events("OSIOWaitMicroseconds", divisor=" / 1e6")),
            Line(name="Keeper", expression=events("ZooKeeperWaitMicroseconds", divisor=" / 1e6")),
            Line(name="object storage", expression=events("S3ReadMicroseconds", divisor=" / 1e6")),
        ),
    ),
    Panel(
        name="merges",
        title="Running merges",
        question="Is the background work heavy?",
        topic=Topic.SPEED,
        unit="merges",
        lines=(each_replica("merges", of_replica("ClickHouseMetrics_Merge")),),
    ),
    Panel(
        name="parts",
        title="Data parts",
        question="Are inserts too small, or merges too slow?",
        topic=Topic.SPEED,
        unit="parts",
        lines=(
            Line(
                name="all",
                expression=of_service("ClickHouseAsyncMetrics_TotalPartsOfMergeTreeTables"),
            ),
            Line(
                name="fullest partition",
                expression=of_service("ClickHouseAsyncMetrics_MaxPartCountForPartition"),
            ),
        ),
    ),
    Panel(
        name="delayedInserts",
        title="Inserts slowed down",
        question="Does ClickHouse slow inserts down?",
        topic=Topic.SPEED,
        unit="inserts/s",
        lines=(Line(name="delayed", expression=events("DelayedInserts")),),
    ),
)

COST = (
    Panel(
        name="computeHours",
        title="CPU hours of the last 24 hours",
        question="How much compute is billed?",
        topic=Topic.COST,
        unit="hours",
        lines=(
            Line(
                name="CPU hours",
                # Without replicas there are no samples, so a sleeping service adds nothing.
                expression="sum_over_time((max by (warehouse, service)"
                " (byoc_service_allocated_cpus{@scope}))[1d:1m]) / 60",
            ),
        ),
        sampled_every=MINUTE,
    ),
    Panel(
        name="objectStorage",
        title="Requests to object storage per second",
        question="How many requests does the cloud charge?",
        topic=Topic.COST,
        unit="requests/s",
        lines=(
            Line(name="read", expression=events("S3ReadRequestsCount")),
            Line(name="write", expression=events("S3WriteRequestsCount")),
            Line(name="errors", expression=events("S3ReadRequestsErrors", "S3WriteRequestsErrors")),
        ),
    ),
    Panel(
        name="objectStorageBytes",
        title="Traffic with object storage",
        question="Is data read from the cache or from the bucket?",
        topic=Topic.COST,
        unit="bytes/s",
        lines=(
            Line(name="read", expression=events("ReadBufferFromS3Bytes")),
            Line(name="written", expression=events("WriteBufferFromS3Bytes")),
            Line(name="read from cache", expression=events("CachedReadBufferReadFromCacheBytes")),
        ),
    ),
)

CHANGE = (
    Panel(
        name="size",
        title="Memory per replica",
        question="Was it resized?",
        topic=Topic.CHANGE,
        unit="bytes",
        lines=(
            Line(
                name="per replica",
                expression=of_service("byoc_service_allocated_memory_bytes")
                + " / "
                + of_service("byoc_service_allocated_replicas"),
            ),
        ),
        sampled_every=MINUTE,
    ),
    Panel(
        name="uptime",
        title="Time since the start of a replica",
        question="Did replicas restart?",
        topic=Topic.CHANGE,
        unit="s",
        lines=(each_replica("up", of_replica("ClickHouseAsyncMetrics_Uptime")),),
    ),
    Panel(
        name="rows",
        title="Rows written and read per second",
        question="Does the load have another shape?",
        topic=Topic.CHANGE,
        unit="rows/s",
        lines=(
            Line(name="inserted", expression=events("InsertedRows")),
            Line(name="read", expression=events("SelectedRows")),
        ),
    ),
)

SERVICE = Board(
    name="services",
    title="ClickHouse services",
    scope=("warehouse", "service"),
    panels=(*HEALTH, *SPEED, *COST, *CHANGE),
)
