"""Shared parts of the two telemetry programs: cluster access, loop and health."""

import argparse
import os
import signal
import threading
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta

import structlog
from prometheus_client import CollectorRegistry, Counter

from clickhouse_byoc.clouds.cloud import DEFAULT, VARIABLE, Cloud, find_cloud
from clickhouse_byoc.clouds.destination import TelemetryError
from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.common.health_server import serve
from clickhouse_byoc.common.kubeconfig.lightkube_clients import client_of_pod
from clickhouse_byoc.common.logs import configure_logs
from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.controller.kubernetes.client import BACKUP, SERVICE, WAREHOUSE, KubeClient

HEALTH_PORT, METRICS_PORT = 8080, 9100
SYSTEM_NAMESPACE, FACTS = "byoc-system", "deployment"
log = structlog.get_logger("telemetry")


@dataclass(frozen=True, kw_only=True)
class Cluster:
    """Reads what both programs need: our objects, the pods and the facts about the deployment."""

    kube: KubeClient
    namespace: str = NAMESPACE

    def facts(self) -> dict[str, str]:
        found = self.kube.find("ConfigMap", SYSTEM_NAMESPACE, FACTS)
        return dict((found or {}).get("data") or {})

    def warehouses(self) -> list[Document]:
        return self.kube.list(WAREHOUSE, self.namespace, {})

    def services(self) -> list[Document]:
        return self.kube.list(SERVICE, self.namespace, {})

    def backups(self) -> Iterator[Document]:
        return self.kube.stream(BACKUP, self.namespace)

    def pods(self) -> Iterator[Document]:
        return self.kube.stream("Pod", self.namespace)


@dataclass
class Loop:
    """Runs a pass at each interval until stopped. Failed passes are counted and retried."""

    one_pass: Callable[[datetime], None]
    interval: timedelta
    registry: CollectorRegistry
    stopping: threading.Event = field(default_factory=threading.Event)
    last_good: datetime | None = None

    def __post_init__(self) -> None:
        self.failures = Counter(
            "byoc_telemetry_failures_total", "Passes that failed.", registry=self.registry
        )

    def problem(self, now: datetime | None = None) -> str | None:
        """Single failures are normal, so it is unhealthy only after several intervals without
        success."""
        at = now or datetime.now(UTC)
        if self.last_good is None or at - self.last_good <= 10 * self.interval:
            return None
        return f"no pass has succeeded since {self.last_good.isoformat(timespec='seconds')}"

    def run_once(self, now: datetime) -> None:
        self.last_good = self.last_good or now
        try:
            self.one_pass(now)
        except (ClusterError, TelemetryError) as error:
            self.failures.inc()
            log.warning("pass failed", error=str(error))
        except Exception:
            self.failures.inc()
            log.exception("unexpected error in pass")
        else:
            self.last_good = now

    def run(self) -> None:
        while not self.stopping.is_set():
            self.run_once(datetime.now(UTC))
            self.stopping.wait(self.interval.total_seconds())


def run_program(build: Callable[[Cluster, CollectorRegistry], Loop]) -> None:
    address = listen_address()
    configure_logs(level=os.environ.get("LOG_LEVEL", "INFO"))
    registry = CollectorRegistry()
    cluster = Cluster(kube=KubeClient(client_of_pod()))
    loop = build(cluster, registry)
    serve(address, (HEALTH_PORT, METRICS_PORT), registry, loop.problem)
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda *_: loop.stopping.set())
    loop.run()


def listen_address() -> str:
    parser = argparse.ArgumentParser(
        description="Sends usage and state of the deployment to its operator."
    )
    parser.add_argument("--address", default=os.environ.get("POD_IP", "127.0.0.1"))
    return str(parser.parse_args().address)


def cloud_of_pod() -> Cloud:
    return find_cloud(os.environ.get(VARIABLE, DEFAULT))
