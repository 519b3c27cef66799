"""Panels about one warehouse, and about its Keeper."""

from __future__ import annotations

from datetime import timedelta

from clickhouse_byoc.panels.limits import (
    MAX_BACKUP_DURATION_S,
    MAX_KEEPER_LATENCY_MS,
    MAX_QUEUE_LENGTH,
)
from clickhouse_byoc.panels.panel import Board, Limit, Line, Panel, Topic

KEEPER = 'app="clickhouse-keeper",@scope'
MINUTE = timedelta(minutes=1)
LAST_BACKUP = "byoc_warehouse_last_backup_timestamp_seconds{@scope}"


def max_by_warehouse(metric: str) -> str:
    return f"max by (warehouse) ({metric}{{@scope}})"


def of_member(metric: str) -> str:
    return f"max by (warehouse, pod) ({metric}{{{KEEPER}}})"


def per_second(event: str) -> str:
    return f"sum by (warehouse) (rate(ClickHouseProfileEvents_{event}{{@scope}}[@window]))"


def each_member(name: str, expression: str) -> Line:
    return Line(name=name, expression=expression, by="pod")


WAREHOUSE = Board(
    name="warehouses",
    title="ClickHouse warehouses",
    scope=("warehouse",),
    panels=(
        Panel(
            name="servingReplicas",
            title="Replicas that serve",
            question="Do all services of the warehouse answer?",
            topic=Topic.HEALTH,
            unit="replicas",
            lines=(
                Line(
                    name="ready",
                    expression="max by (warehouse, service) (byoc_service_replicas_ready{@scope})",
                    by="service",
                ),
            ),
        ),
        Panel(
            name="backupAge",
            title="Age of the latest backup",
            question="How much data would a disaster cost?",
            topic=Topic.HEALTH,
            unit="s",
            lines=(
                Line(name="age", expression=f"time() - max by (warehouse) ({LAST_BACKUP})"),
                Line(
                    name="allowed",
                    expression=max_by_warehouse("byoc_warehouse_backup_period_seconds")
                    + f" + {MAX_BACKUP_DURATION_S}",
                ),
            ),
        ),
        Panel(
            name="replicationQueue",
            title="Replication queue",
            question="Do replicas keep up with each other?",
            topic=Topic.SPEED,
            unit="tasks",
            lines=(
                each_member(
                    "waiting",
                    "max by (warehouse, pod) (ClickHouseAsyncMetrics_ReplicasSumQueueSize{@scope})",
                ),
            ),
            limit=Limit(value=MAX_QUEUE_LENGTH),
        ),
        Panel(
            name="storage",
            title="Data in object storage",
            question="How much storage is billed?",
            topic=Topic.COST,
            unit="bytes",
            lines=(
                Line(name="data", expression=max_by_warehouse("byoc_warehouse_data_bytes")),
                Line(name="backups", expression=max_by_warehouse("byoc_warehouse_backup_bytes")),
            ),
            sampled_every=MINUTE,
        ),
        Panel(
            name="allocatedCpus",
            title="CPUs of each service",
            question="Which service costs most?",
            topic=Topic.COST,
            unit="cores",
            lines=(
                Line(
                    name="CPUs",
                    expression="max by (warehouse, service) (byoc_service_allocated_cpus{@scope})",
                    by="service",
                ),
            ),
            sampled_every=MINUTE,
        ),
        Panel(
            name="totalRows",
            title="Rows in all tables",
            question="Does the data grow, or was some deleted?",
            topic=Topic.CHANGE,
            unit="rows",
            lines=(
                Line(
                    name="rows",
                    expression=max_by_warehouse("ClickHouseAsyncMetrics_TotalRowsOfMergeTreeTables")
                    + " - "
                    + max_by_warehouse("ClickHouseAsyncMetrics_TotalRowsOfMergeTreeTablesSystem"),
                ),
            ),
        ),
    ),
)

KEEPERS = Board(
    name="keeper",
    title="ClickHouse Keeper",
    scope=("warehouse",),
    panels=(
        Panel(
            name="members",
            title="Members that answer",
            question="Does Keeper have a majority?",
            topic=Topic.HEALTH,
            unit="members",
            lines=(
                Line(name="answer", expression=f"sum by (warehouse) (up{{{KEEPER}}})"),
                Line(name="wanted", expression=f"count by (warehouse) (up{{{KEEPER}}})"),
            ),
        ),
        Panel(
            name="keeperLatency",
            title="Time that servers wait for an answer",
            question="Is Keeper slow?",
            topic=Topic.SPEED,
            unit="ms",
            lines=(
                Line(
                    name="average",
                    expression=f"{per_second('ZooKeeperWaitMicroseconds')}"
                    f" / ({per_second('ZooKeeperTransactions')} > 0) / 1000",
                ),
            ),
            limit=Limit(value=MAX_KEEPER_LATENCY_MS),
        ),
        Panel(
            name="keeperRequests",
            title="Requests per second",
            question="Do servers ask more than usual?",
            topic=Topic.SPEED,
            unit="requests/s",
            lines=(
                each_member(
                    "requests",
                    "max by (warehouse, pod)"
                    f" (rate(ClickHouseAsyncMetrics_KeeperPacketsReceived{{{KEEPER}}}[@window]))",
                ),
            ),
        ),
        Panel(
            name="keeperData",
            title="Data in memory",
            question="Does Keeper need more memory?",
            topic=Topic.CHANGE,
            unit="bytes",
            lines=(
                each_member("data", of_member("ClickHouseAsyncMetrics_KeeperApproximateDataSize")),
            ),
        ),
        Panel(
            name="keeperNodes",
            title="Entries",
            question="Do tables or parts pile up?",
            topic=Topic.CHANGE,
            unit="entries",
            lines=(each_member("entries", of_member("ClickHouseAsyncMetrics_KeeperZnodeCount")),),
        ),
    ),
)
