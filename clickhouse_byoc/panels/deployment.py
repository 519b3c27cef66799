"""Panels about the nodes, and about the deployment as a whole."""

from __future__ import annotations

from datetime import timedelta

from clickhouse_byoc.panels.limits import (
    MAX_VOLUME_RATIO,
    MIN_CERTIFICATE_DAYS,
    MIN_FREE_NODE_MEMORY_RATIO,
)
from clickhouse_byoc.panels.panel import Board, Limit, Line, Panel, Topic

MINUTE = timedelta(minutes=1)
CONTAINERS = 'container!="",container!="POD"'


def each_node(name: str, expression: str) -> Line:
    return Line(name=name, expression=expression, by="node")


NODES = Board(
    name="nodes",
    title="Nodes",
    scope=(),
    panels=(
        Panel(
            name="nodesUp",
            title="Nodes that answer",
            question="Are all nodes there?",
            topic=Topic.HEALTH,
            unit="nodes",
            lines=(
                Line(name="answer", expression='sum(up{job="resources"})'),
                Line(name="all", expression='count(up{job="resources"})'),
            ),
        ),
        Panel(
            name="nodeMemory",
            title="Available memory of nodes with ClickHouse",
            question="Is a node about to run out of memory?",
            topic=Topic.HEALTH,
            unit="ratio",
            lines=(
                each_node(
                    "available",
                    "min by (node) (ClickHouseAsyncMetrics_OSMemoryAvailable"
                    " / ClickHouseAsyncMetrics_OSMemoryTotal)",
                ),
            ),
            limit=Limit(value=MIN_FREE_NODE_MEMORY_RATIO, below=True),
        ),
        Panel(
            name="volumes",
            title="Fullest volumes",
            question="Is a disk about to be full?",
            topic=Topic.HEALTH,
            unit="ratio",
            lines=(
                Line(
                    name="used",
                    expression="topk(10, max by (persistentvolumeclaim) (1 -"
                    " kubelet_volume_stats_available_bytes / kubelet_volume_stats_capacity_bytes))",
                    by="persistentvolumeclaim",
                ),
            ),
            limit=Limit(value=MAX_VOLUME_RATIO),
        ),
        Panel(
            name="nodeCpu",
            title="CPU used by pods",
            question="Which node is busy?",
            topic=Topic.SPEED,
            unit="cores",
            lines=(
                each_node(
                    "used",
                    "sum by (node)"
                    f" (rate(container_cpu_usage_seconds_total{{{CONTAINERS}}}[@window]))",
                ),
            ),
        ),
        Panel(
            name="nodeDiskWait",
            title="CPU time spent waiting for disks",
            question="Are the disks too slow?",
            topic=Topic.SPEED,
            unit="ratio",
            lines=(
                each_node(
                    "waiting", "max by (node) (ClickHouseAsyncMetrics_OSIOWaitTimeNormalized)"
                ),
            ),
        ),
        Panel(
            name="nodePodMemory",
            title="Memory used by pods",
            question="Are nodes larger than needed?",
            topic=Topic.COST,
            unit="bytes",
            lines=(
                each_node(
                    "used",
                    f"sum by (node) (container_memory_working_set_bytes{{{CONTAINERS}}})",
                ),
            ),
        ),
        Panel(
            name="nodeUptime",
            title="Time since the start of a node with ClickHouse",
            question="Were nodes replaced?",
            topic=Topic.CHANGE,
            unit="s",
            lines=(each_node("up", "max by (node) (ClickHouseAsyncMetrics_OSUptime)"),),
        ),
    ),
)

DEPLOYMENT = Board(
    name="deployment",
    title="BYOC platform",
    scope=(),
    panels=(
        Panel(
            name="alerts",
            title="Active alerts",
            question="Does anything need attention?",
            topic=Topic.HEALTH,
            unit="alerts",
            lines=tuple(
                Line(
                    name=severity,
                    expression=f'count(ALERTS{{alertstate="firing",severity="{severity}"}})'
                    " or vector(0)",
                )
                for severity in ("critical", "warning")
            ),
            limit=Limit(value=0),
        ),
        Panel(
            name="programs",
            title="Programs that do not answer",
            question="Do all parts of the platform run?",
            topic=Topic.HEALTH,
            unit="pods",
            lines=(
                Line(
                    name="down",
                    expression='count by (app) (up{job=~"pods|kube-state-metrics"})'
                    ' - sum by (app) (up{job=~"pods|kube-state-metrics"})',
                    by="app",
                ),
            ),
            limit=Limit(value=0),
        ),
        Panel(
            name="certificate",
            title="Days until the certificate expires",
            question="Can clients verify the endpoint?",
            topic=Topic.HEALTH,
            unit="days",
            lines=(
                Line(
                    name="days",
                    expression="(min(byoc_ingress_certificate_expires_seconds) - time()) / 86400",
                ),
            ),
            limit=Limit(value=MIN_CERTIFICATE_DAYS, below=True),
        ),
        Panel(
            name="ingressConnections",
            title="Connections at the ingress",
            question="How many clients are connected?",
            topic=Topic.SPEED,
            unit="connections",
            lines=(
                Line(
                    name="clients",
                    expression="sum by (proxy)"
                    ' (haproxy_frontend_current_sessions{proxy!~"health|metrics|progress"})',
                    by="proxy",
                ),
            ),
        ),
        Panel(
            name="wakingClients",
            title="Clients waiting for a service to wake up",
            question="Do clients wait for sleeping services?",
            topic=Topic.SPEED,
            unit="clients",
            lines=(Line(name="waiting", expression="sum(byoc_activator_held)"),),
        ),
        Panel(
            name="controllerPasses",
            title="Time that the controller needs for an object",
            question="Are changes applied quickly?",
            topic=Topic.SPEED,
            unit="s",
            lines=(
                Line(
                    name="p90",
                    expression="histogram_quantile(0.9,"
                    " sum by (le, kind) (rate(byoc_controller_pass_seconds_bucket[@window])))",
                    by="kind",
                ),
            ),
        ),
        Panel(
            name="allAllocatedCpus",
            title="CPUs of all services",
            question="How much compute do services hold?",
            topic=Topic.COST,
            unit="cores",
            lines=(Line(name="CPUs", expression="sum(byoc_service_allocated_cpus)"),),
            sampled_every=MINUTE,
        ),
        Panel(
            name="allStorage",
            title="Data of all warehouses in object storage",
            question="How much storage do warehouses hold?",
            topic=Topic.COST,
            unit="bytes",
            lines=(
                Line(name="data", expression="sum(byoc_warehouse_data_bytes)"),
                Line(name="backups", expression="sum(byoc_warehouse_backup_bytes)"),
            ),
            sampled_every=MINUTE,
        ),
        Panel(
            name="platformMemory",
            title="Memory of the platform's own pods",
            question="What does the platform itself need?",
            topic=Topic.COST,
            unit="bytes",
            lines=(
                Line(
                    name="used",
                    expression="sum by (namespace) (container_memory_working_set_bytes"
                    f'{{namespace=~"byoc-.*",{CONTAINERS}}})',
                    by="namespace",
                ),
            ),
        ),
        Panel(
            name="steps",
            title="Steps of the controller per hour",
            question="What did the controller do?",
            topic=Topic.CHANGE,
            unit="steps",
            lines=(
                Line(
                    name="steps",
                    expression="topk(8,"
                    " sum by (action) (increase(byoc_controller_steps_total[1h])))",
                    by="action",
                ),
            ),
        ),
        Panel(
            name="series",
            title="Series in Prometheus",
            question="Does Prometheus need more memory?",
            topic=Topic.CHANGE,
            unit="series",
            lines=(
                Line(
                    name="series", expression="max by (pod) (prometheus_tsdb_head_series)", by="pod"
                ),
            ),
        ),
    ),
)
