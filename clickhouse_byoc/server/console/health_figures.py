"""The four figures on top of a Health page."""

from __future__ import annotations

from collections.abc import Mapping
from typing import NamedTuple

from clickhouse_byoc.operations.units import amount
from clickhouse_byoc.server.console.rendering import DASH

Values = Mapping[str, float]


class Figure(NamedTuple):
    label: str
    value: str
    hint: str = ""


def service_figures(values: Values) -> tuple[Figure, ...]:
    if not values:
        return ()
    failed, median = values.get("failedQueriesPerSecond"), values.get("selectP50Seconds")
    return (
        Figure(
            "Queries per second",
            text(values, "queriesPerSecond"),
            f"{amount(failed, '')} per second fail" if failed else "With internal checks",
        ),
        Figure(
            "SELECT latency, p99",
            text(values, "selectP99Seconds", "s"),
            "No recent SELECT by a client" if median is None else f"Median {amount(median, 's')}",
        ),
        usage("CPU", values, "cpuCores", "allocatedCpuCores", "cores"),
        usage("Memory", values, "memoryBytes", "allocatedMemoryBytes", "bytes"),
    )


def usage(label: str, values: Values, used: str, allocated: str, unit: str) -> Figure:
    """Returns the usage of all replicas together."""
    suffix = " cores" if unit == "cores" else ""
    if used not in values:
        return Figure(label, DASH, "Not measured yet")
    if not values.get(allocated):
        return Figure(label, text(values, used, unit) + suffix)
    hint = f"{text(values, used, unit)} of {text(values, allocated, unit)}{suffix}"
    return Figure(label, f"{100 * values[used] / values[allocated]:.0f} %", hint)


def infrastructure_figures(values: Values) -> tuple[Figure, ...]:
    if not values:
        return ()
    backups = f"Backups: {text(values, 'backupBytes', 'bytes')}" if "backupBytes" in values else ""
    return (
        Figure("Nodes up", text(values, "answeringNodes"), f"of {text(values, 'nodes')}"),
        Figure("Serving replicas", text(values, "readyReplicas"), "of all services"),
        Figure("Allocated CPUs", text(values, "allocatedCpuCores"), "of all services"),
        Figure("Data in object storage", text(values, "dataBytes", "bytes"), backups),
    )


def text(values: Values, name: str, unit: str = "") -> str:
    return amount(values[name], unit) if name in values else DASH
