"""Gives the proxy its tables and its certificate, whenever they change or the proxy restarts."""

from __future__ import annotations

import hashlib
import threading
import time
from dataclasses import dataclass, field
from datetime import timedelta
from pathlib import Path

import structlog

from clickhouse_byoc.contract.ingress import CERTIFICATE, TABLES_LOADED, Table
from clickhouse_byoc.ingress.certificate import expiry, read_certificate
from clickhouse_byoc.ingress.directory import write_directory
from clickhouse_byoc.ingress.host_names import HostNames
from clickhouse_byoc.ingress.metrics import Metrics
from clickhouse_byoc.ingress.routes import Tables, replica_rows, tables
from clickhouse_byoc.ingress.runtime_api import ProxyError, RefusedError, RuntimeApi
from clickhouse_byoc.ingress.services import Services
from clickhouse_byoc.ingress.slots import SlotTable
from clickhouse_byoc.object_cache.informer import READ_TIMEOUT

DEBOUNCE_DELAY = timedelta(milliseconds=50)
"""Changes arrive in bursts."""
CHECK_INTERVAL = timedelta(seconds=1)
"""Finds a proxy that has restarted without its tables, and a renewed certificate."""

log = structlog.get_logger("ingress")


@dataclass(kw_only=True)
class Updater:
    services: Services
    names: HostNames
    proxy: RuntimeApi
    certificates: Path
    metrics: Metrics
    stopping: threading.Event = field(default_factory=threading.Event)
    slots: SlotTable = field(default_factory=SlotTable)
    wanted: tuple[Tables, str] | None = None
    """The tables and their digest; None before all services are known."""
    unusable: str = ""
    """Digest of a certificate that the proxy refused."""
    measured: str = ""
    """Digest of the certificate whose expiry the metrics show."""

    def run(self) -> None:
        while not self.stopping.is_set():
            if self.services.changed.wait(CHECK_INTERVAL.total_seconds()):
                time.sleep(DEBOUNCE_DELAY.total_seconds())
            self.one_pass()

    def one_pass(self) -> None:
        """An unavailable API server changes nothing: the proxy keeps what it has."""
        changed = self.services.changed.is_set() or self.wanted is None
        if (self.services.is_synced and changed) or self.slots.is_outdated:
            self.services.changed.clear()
            self.wanted = self.compute()
        try:
            state = self.proxy.state()
            # The certificate comes first, because the proxy is ready once it has the tables.
            self.update_certificate(state)
            self.update_tables(state)
        except ProxyError as error:
            self.metrics.failures.inc()
            log.warning("cannot update the proxy", error=str(error))
        else:
            if self.services.silent_for < READ_TIMEOUT:
                self.metrics.updated.set_to_current_time()

    def compute(self) -> tuple[Tables, str]:
        services, addresses = list(self.services.routed.values()), dict(self.services.addresses)
        replicas = self.services.all_replicas()
        write_directory(Path(self.proxy.files.directory), replicas)
        # The slots come first, because the controller counts on a hold beginning soon.
        found = {Table.SLOTS: self.slots.rows(services, replicas)}
        found |= tables(services, addresses, self.names) | {Table.REPLICAS: replica_rows(replicas)}
        return found, hashlib.sha256(repr(found).encode()).hexdigest()[:16]

    def update_tables(self, state: dict[str, str]) -> None:
        if self.wanted is None:
            return
        found, digest = self.wanted
        self.metrics.services.set(len(found[Table.ADDRESSES]))
        if state.get(TABLES_LOADED) == digest:
            return
        for table, rows in found.items():
            self.proxy.replace_table(table, rows)
        self.proxy.set_state(TABLES_LOADED, digest)
        log.info("services updated", services=len(found[Table.ADDRESSES]))

    def update_certificate(self, state: dict[str, str]) -> None:
        """If the new certificate is unusable, the previous one stays in use."""
        certificate = read_certificate(self.certificates)
        if certificate is None or certificate.digest == self.unusable:
            return
        if state.get(CERTIFICATE) != certificate.digest:
            try:
                self.proxy.use_certificate(certificate.pem, self.names.wildcards)
            except RefusedError as error:
                self.unusable = certificate.digest
                self.metrics.failures.inc()
                log.error("the certificate cannot be used", error=str(error))
                return
            self.proxy.set_state(CERTIFICATE, certificate.digest)
            log.info("certificate updated", digest=certificate.digest)
        elif certificate.digest == self.measured:
            return
        self.measured = certificate.digest
        self.metrics.certificate_expires.set(expiry(self.proxy.shown_certificate()) or 0)

    def problem(self) -> str | None:
        """Reports only problems that a restart of this program fixes."""
        return None if self.services.alive else "changes of services are no longer received"
