"""How much data each warehouse has in object storage."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime

import structlog

from clickhouse_byoc.common.prometheus import MetricsError, Prometheus
from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.outline import warehouse_name_of
from clickhouse_byoc.contract.storage import recorded_storage
from clickhouse_byoc.contract.warehouse_status import warehouse_status_of
from clickhouse_byoc.telemetry.hourly_usage import ServiceName, StoredBytes
from clickhouse_byoc.telemetry.program import Cluster

SIZE = 'ClickHouseAsyncMetrics_TotalBytesOfMergeTreeTables{app="clickhouse-server"}'
SIZES = {kind: f"{kind} by (warehouse, service) ({SIZE})" for kind in ("sum", "max")}
"""The largest replica counts if replicas share one copy of the data."""
LONG_AGO = "14d:1h"
COUNTED_PHASES = ("Done", "Incomplete")

log = structlog.get_logger("usage_scraper")


class StoredData:
    """Remembers the size of sleeping services: their data stays, but no replica reports it."""

    def __init__(self, prometheus: Prometheus | None) -> None:
        self.prometheus = prometheus
        self.known: dict[str, dict[ServiceName, int]] = {}

    def bytes_by_warehouse(self, cluster: Cluster, now: datetime) -> dict[str, StoredBytes]:
        self.measure(now)
        return stored_bytes(cluster.warehouses(), cluster.services(), cluster.backups(), self.known)

    def measure(self, now: datetime) -> None:
        """The first call also finds services that have slept for up to two weeks."""
        if self.prometheus is None:
            return
        try:
            for kind, expression in SIZES.items():
                if kind not in self.known:
                    past = f"last_over_time(({expression})[{LONG_AGO}])"
                    self.known[kind] = self.ask(past, now)
                self.known[kind] |= self.ask(expression, now)
        except MetricsError as error:
            log.warning("sizes of data are not available", error=str(error))

    def ask(self, expression: str, now: datetime) -> dict[ServiceName, int]:
        assert self.prometheus is not None
        at_s = int(now.timestamp())
        found = self.prometheus.range(expression, start_s=at_s, end_s=at_s, step_s=60)
        return {
            (each.labels["warehouse"], each.labels["service"]): int(float(each.points[-1][1]))
            for each in found
        }


def stored_bytes(
    warehouses: Sequence[ReadOnlyDocument],
    services: Iterable[ReadOnlyDocument],
    backups: Iterable[ReadOnlyDocument],
    sizes: Mapping[str, Mapping[ServiceName, int]],
) -> dict[str, StoredBytes]:
    """The result includes deleted warehouses that still have backups."""
    shared = {each["metadata"]["name"] for each in warehouses if shares_data(each)}
    data: dict[str, int] = defaultdict(int)
    for service in services:
        warehouse, name = warehouse_name_of(service), service["metadata"]["name"]
        if warehouse in shared:
            size = sizes.get("max", {}).get((warehouse, name), 0)
            data[warehouse] = max(data[warehouse], size)
        else:
            data[warehouse] += sizes.get("sum", {}).get((warehouse, name), 0)
    for each in warehouses:
        report = recorded_storage(each).report
        if report is not None and report.shared_bytes:  # each seeded replica reports them
            data[each["metadata"]["name"]] = report.stored_bytes
    kept = backup_bytes(backups)
    return {
        name: StoredBytes(data=data.get(name, 0), backups=kept.get(name, 0))
        for name in sorted({*data, *kept})
    }


def backup_bytes(backups: Iterable[ReadOnlyDocument]) -> dict[str, int]:
    """Returns the size of the backups by warehouse."""
    kept: dict[str, int] = defaultdict(int)
    for backup in backups:
        status = backup.get("status") or {}
        if status.get("phase") in COUNTED_PHASES:
            kept[warehouse_name_of(backup)] += status.get("sizeBytes", 0)
    return dict(kept)


def shares_data(warehouse: ReadOnlyDocument) -> bool:
    return bool(warehouse_status_of(warehouse).storage.shared_bytes)
