"""Metrics of the autoscaler."""

from __future__ import annotations

from datetime import datetime

from prometheus_client import CollectorRegistry, Counter, Gauge, Histogram

from clickhouse_byoc.controller.autoscaler.decision import SizingDecision
from clickhouse_byoc.controller.autoscaler.service_size import ServiceSizing


class AutoscalerMetrics:
    def __init__(self, registry: CollectorRegistry) -> None:
        self.decisions = Counter(
            "byoc_autoscaler_decisions_total",
            "Autoscaling decisions, by reason.",
            ["reason"],
            registry=registry,
        )
        self.changes = Counter(
            "byoc_autoscaler_changes_total",
            "Changes of the target size, by requester and reason.",
            ["by", "reason"],
            registry=registry,
        )
        self.recommended = Gauge(
            "byoc_autoscaler_recommended_units",
            "Replica size that autoscaling recommends, in units of 1 CPU and 4 GiB.",
            ["service"],
            registry=registry,
        )
        self.metrics_away = Counter(
            "byoc_autoscaler_metrics_away_total",
            "Ticks in which Prometheus did not respond.",
            registry=registry,
        )
        self.failures = Counter(
            "byoc_autoscaler_failures_total",
            "Services that could not be evaluated or updated, by type of failure.",
            ["kind"],
            registry=registry,
        )
        self.tick_seconds = Histogram(
            "byoc_autoscaler_tick_seconds", "Duration of one tick.", registry=registry
        )
        self.services = Gauge(
            "byoc_autoscaler_services", "Services evaluated in the last tick.", registry=registry
        )
        self.last_tick = Gauge(
            "byoc_autoscaler_last_tick_timestamp_seconds",
            "Time at which the last tick ended.",
            registry=registry,
        )

    def record_decision(self, subject: ServiceSizing, ruling: SizingDecision) -> None:
        self.decisions.labels(ruling.reason).inc()
        self.recommended.labels(subject.service.name).set(ruling.units)

    def record_tick(self, services: int, took_s: float, now: datetime) -> None:
        self.services.set(services)
        self.tick_seconds.observe(took_s)
        self.last_tick.set(now.timestamp())
