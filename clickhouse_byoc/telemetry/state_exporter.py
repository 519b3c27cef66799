"""`python -m control.telemetry.state_exporter`: sends the state of all services to the operator's
queue."""

import json
import os
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any

import structlog
from prometheus_client import CollectorRegistry, Counter, Gauge

from clickhouse_byoc.clouds.destination import Destination, Send
from clickhouse_byoc.contract.outline import warehouse_name_of
from clickhouse_byoc.contract.service_status import OperationStatus, service_status_of
from clickhouse_byoc.telemetry.deployment_state import deployment_state, with_timestamp
from clickhouse_byoc.telemetry.program import Cluster, Loop, cloud_of_pod, run_program
from clickhouse_byoc.telemetry.wanted_state import WantedState

POLL_INTERVAL, HEARTBEAT_INTERVAL = timedelta(seconds=10), timedelta(minutes=5)
log = structlog.get_logger("state_exporter")


class StateMetrics:
    def __init__(self, registry: CollectorRegistry) -> None:
        labels = ["warehouse", "service"]
        self.wanted = Gauge(
            "byoc_service_replicas_wanted", "Target number of replicas.", labels, registry=registry
        )
        self.ready = Gauge(
            "byoc_service_replicas_ready", "Replicas that are serving.", labels, registry=registry
        )
        self.phase = Gauge(
            "byoc_service_phase",
            "1 for the current phase of the service.",
            [*labels, "phase"],
            registry=registry,
        )
        self.copying = Gauge(
            "byoc_replica_copying",
            "1 while a replica that does not serve yet makes progress with its copy.",
            [*labels, "replica"],
            registry=registry,
        )
        self.given_up = Gauge(
            "byoc_service_change_given_up",
            "1 if a change has failed and is not tried again.",
            labels,
            registry=registry,
        )
        self.failures = Gauge(
            "byoc_service_change_failures",
            "Failed attempts of the present change.",
            labels,
            registry=registry,
        )
        self.sent = Counter("byoc_state_sent_total", "State reports sent.", registry=registry)
        self.wanted_state = WantedState()
        registry.register(self.wanted_state)

    def show(self, state: Mapping[str, Any]) -> None:
        for gauge in (self.wanted, self.ready, self.phase):
            gauge.clear()
        for warehouse in state["warehouses"]:
            for service in warehouse["services"]:
                names = (warehouse["name"], service["name"])
                self.wanted.labels(*names).set(service["replicas"])
                self.ready.labels(*names).set(service["readyReplicas"])
                self.phase.labels(*names, service["phase"]).set(1)

    def show_changes(self, services: Sequence[Mapping[str, Any]]) -> None:
        for gauge in (self.copying, self.given_up, self.failures):
            gauge.clear()
        for service in services:
            names = (warehouse_name_of(service), service["metadata"]["name"])
            status = service_status_of(service)
            op = status.op or OperationStatus()
            self.given_up.labels(*names).set(op.state == "Failed" and not op.retry_at)
            self.failures.labels(*names).set(op.failures)
            for replica in status.replicas:
                if replica.copy:
                    self.copying.labels(*names, replica.rid).set(not replica.copy.stopped_seconds)


@dataclass
class StateExporter:
    """Sends the state when it changes, and from time to time as a heartbeat."""

    cluster: Cluster
    metrics: StateMetrics
    send: Send | None
    last: Mapping[str, Any] | None = None
    last_sent_at: datetime | None = None

    def one_pass(self, now: datetime) -> None:
        services, warehouses = self.cluster.services(), self.cluster.warehouses()
        state = deployment_state(self.cluster.facts(), warehouses, services)
        self.metrics.show(state)
        self.metrics.wanted_state.show(services, warehouses)
        self.metrics.show_changes(services)
        if self.send is None or not self.is_due(state, now):
            return
        self.send(json.dumps(with_timestamp(state, now), separators=(",", ":")))
        self.last, self.last_sent_at = state, now
        self.metrics.sent.inc()

    def is_due(self, state: Mapping[str, Any], now: datetime) -> bool:
        if self.last != state or self.last_sent_at is None:
            return True
        return now - self.last_sent_at >= HEARTBEAT_INTERVAL


def build(cluster: Cluster, registry: CollectorRegistry) -> Loop:
    queue_url = os.environ.get("STATE_QUEUE_URL")
    send = None
    if queue_url:
        destination = Destination(
            name=queue_url,
            region=cluster.facts().get("region", ""),
            writer=os.environ.get("STATE_ROLE_ARN"),
        )
        send = cloud_of_pod().state_sender(destination)
    log.info("state exporter", queue=queue_url or "none: metrics only")
    exporter = StateExporter(cluster=cluster, metrics=StateMetrics(registry), send=send)
    return Loop(one_pass=exporter.one_pass, interval=POLL_INTERVAL, registry=registry)


if __name__ == "__main__":
    run_program(build)
