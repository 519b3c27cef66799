"""`python -m control.telemetry.usage_scraper`: records the usage of services for billing."""

import json
import os
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime, timedelta

import structlog
from prometheus_client import CollectorRegistry, Counter, Gauge

from clickhouse_byoc.clouds.destination import Destination, UsageStore
from clickhouse_byoc.common.prometheus import Prometheus
from clickhouse_byoc.telemetry.hourly_usage import (
    Allocation,
    HourlyUsage,
    ServiceName,
    StoredBytes,
    allocations,
    hour_of,
    usage_document,
    usage_from,
)
from clickhouse_byoc.telemetry.program import Cluster, Loop, cloud_of_pod, run_program
from clickhouse_byoc.telemetry.stored_data import StoredData

SAMPLE_INTERVAL, WRITE_INTERVAL = timedelta(seconds=60), timedelta(minutes=5)
MAX_SAMPLE_GAP = 2 * SAMPLE_INTERVAL
"""A longer pause between samples is a gap, because the usage in between is unknown."""
log = structlog.get_logger("usage_scraper")


class UsageMetrics:
    def __init__(self, registry: CollectorRegistry) -> None:
        labels = ["warehouse", "service"]
        self.cpus = Gauge(
            "byoc_service_allocated_cpus", "CPUs currently in use.", labels, registry=registry
        )
        self.memory = Gauge(
            "byoc_service_allocated_memory_bytes",
            "Memory currently in use.",
            labels,
            registry=registry,
        )
        self.replicas = Gauge(
            "byoc_service_allocated_replicas", "Running replicas.", labels, registry=registry
        )
        self.data = Gauge(
            "byoc_warehouse_data_bytes",
            "Data in object storage, with all copies.",
            ["warehouse"],
            registry=registry,
        )
        self.backups = Gauge(
            "byoc_warehouse_backup_bytes",
            "Backups in object storage.",
            ["warehouse"],
            registry=registry,
        )
        self.written = Counter(
            "byoc_usage_objects_written_total", "Usage objects written.", registry=registry
        )

    def show(
        self, now_held: dict[ServiceName, Allocation], stored: Mapping[str, StoredBytes]
    ) -> None:
        for gauge in (self.cpus, self.memory, self.replicas, self.data, self.backups):
            gauge.clear()
        for names, allocation in now_held.items():
            self.cpus.labels(*names).set(allocation.cpu_millicores / 1000)
            self.memory.labels(*names).set(allocation.memory_bytes)
            self.replicas.labels(*names).set(allocation.replicas)
        for warehouse, amount in stored.items():
            self.data.labels(warehouse).set(amount.data)
            self.backups.labels(warehouse).set(amount.backups)


@dataclass
class UsageScraper:
    """State is kept in the bucket: after a restart, it continues with the current hour's object."""

    cluster: Cluster
    metrics: UsageMetrics
    store: UsageStore | None
    stored_data: StoredData
    finished: list[HourlyUsage] = field(default_factory=list)
    """Hours that are over. While the bucket refuses them, they are kept."""
    hour: HourlyUsage | None = None
    sampled_at: datetime | None = None
    written_at: datetime | None = None
    facts: dict[str, str] = field(default_factory=dict)

    def one_pass(self, now: datetime) -> None:
        self.facts = self.cluster.facts()
        held = allocations(self.cluster.pods())
        stored = self.stored_data.bytes_by_warehouse(self.cluster, now)
        self.metrics.show(held, stored)
        hour = self.hour or self.load_hour(hour_of(now))
        last, self.sampled_at = self.sampled_at, now
        for begin, end in split_at_hour(last, now):
            if hour_of(begin) != hour.hour:
                self.finished.append(hour)
                hour = HourlyUsage(hour=hour_of(begin))
            hour = hour.plus(held, stored, end - begin)
        self.hour = hour
        while self.finished:
            self.write(self.finished[0], now)
            del self.finished[0]
        if self.written_at is None or now - self.written_at >= WRITE_INTERVAL:
            self.write(hour, now)

    def load_hour(self, hour: datetime) -> HourlyUsage:
        text = self.store.read(self.key(hour)) if self.store else None
        return usage_from(json.loads(text)) if text else HourlyUsage(hour=hour)

    def write(self, usage: HourlyUsage, now: datetime) -> None:
        if self.store is None:
            return
        text = json.dumps(usage_document(usage, self.facts), separators=(",", ":"))
        self.store.write(self.key(usage.hour), text)
        self.written_at = now
        self.metrics.written.inc()

    def key(self, hour: datetime) -> str:
        """Deployments of several accounts may have one name."""
        return f"{usage_folder(self.facts)}/{hour:%Y/%m/%d/%H}.json"


def usage_folder(facts: Mapping[str, str]) -> str:
    named = (facts.get(name, "") for name in ("account", "deployment", "region"))
    return "/".join(filter(None, named))


def split_at_hour(last: datetime | None, now: datetime) -> list[tuple[datetime, datetime]]:
    """Splits the time since the last sample at the full hour. Returns nothing after a gap."""
    if last is None or now - last > MAX_SAMPLE_GAP or now <= last:
        return []
    turn = hour_of(now)
    return [(last, turn), (turn, now)] if last < turn < now else [(last, now)]


def build(cluster: Cluster, registry: CollectorRegistry) -> Loop:
    bucket = os.environ.get("USAGE_BUCKET")
    store = None
    if bucket:
        destination = Destination(
            name=bucket,
            region=cluster.facts().get("region", ""),
            writer=os.environ.get("USAGE_ROLE_ARN"),
        )
        prefix = os.environ.get("USAGE_PREFIX", "usage/")
        store = cloud_of_pod().usage_store(destination, prefix)
    log.info("usage scraper", bucket=bucket or "none: metrics only")
    url, history_url = os.environ.get("PROMETHEUS_URL"), os.environ.get("METRICS_HISTORY_URL")
    history = Prometheus(history_url) if history_url else None
    scraper = UsageScraper(
        cluster=cluster,
        metrics=UsageMetrics(registry),
        store=store,
        stored_data=StoredData(Prometheus(url, history=history) if url else None),
    )
    return Loop(one_pass=scraper.one_pass, interval=SAMPLE_INTERVAL, registry=registry)


if __name__ == "__main__":
    run_program(build)
