"""Limits how often replicas are queried, so that many services can be managed at once."""

import threading
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.warehouse_data import DataSize
from clickhouse_byoc.controller.clickhouse.sql_client import RejectedError
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.controller.databases import Databases, Refusal, ReplicaActivity
from clickhouse_byoc.scaling.copying import Contents, Work
from clickhouse_byoc.scaling.database_catalog import Catalog, Names, QueuedStatements
from clickhouse_byoc.scaling.placement import Takeover
from clickhouse_byoc.scaling.replicas import DatabaseChanges, Probe
from clickhouse_byoc.scaling.seeds import Doubt, Sharing
from clickhouse_byoc.warehouses.server.faults import UNCHECKED, error_name
from clickhouse_byoc.warehouses.server.inventory import Check

Seconds = Callable[[], float]

PROBE_TTL = timedelta(seconds=1)
"""This is shorter than the time that a draining replica needs to settle. Bursts of passes share one
response."""
NAMES_TTL = timedelta(seconds=30)
"""Servers replicate databases themselves. This check finds replicas that missed one."""
FAULTS_TTL = timedelta(seconds=15)
SLOW_FAILURE_THRESHOLD = timedelta(seconds=2)
BACKOFF = timedelta(seconds=15)
"""After a timeout, a replica is not queried for this long, so that others are not delayed."""


@dataclass(frozen=True, kw_only=True)
class CachedResult:
    at_s: float
    value: Any


class ThrottledDatabases:
    """Caches the responses of replicas. Writing to a replica clears its cached state."""

    def __init__(self, inner: Databases, seconds: Seconds = time.monotonic) -> None:
        self.inner = inner
        self.seconds = seconds
        self.lock = threading.Lock()
        self.probes: dict[str, CachedResult] = {}
        self.known_names: dict[str, CachedResult] = {}
        self.known_faults: dict[str, CachedResult] = {}
        self.silent_until_s: dict[str, float] = {}

    def probe(self, login: Login, warehouse: Warehouse, peer: Peer) -> Probe | None:
        known = self.cached_result(self.probes, peer, PROBE_TTL)
        if known is not None:
            found: Probe | None = known.value
            return found
        if self.is_backed_off(peer):
            return None
        begun_s = self.seconds()
        try:
            probe = self.inner.probe(login, warehouse, peer)
        except ClusterError:
            self.record_failure(peer, begun_s)
            raise
        if probe is None:
            self.record_failure(peer, begun_s)
        else:
            self.keep(self.probes, peer, probe, begun_s)
        return probe

    def faults(self, login: Login, peer: Peer) -> Sequence[str]:
        """Returns the replica's faults. If it does not answer, returns its last answer. A refusal
        is a fault of its own."""
        last = self.known_faults.get(cache_key(peer))
        faults: Sequence[str] = last.value if last else ()
        if self.cached_result(self.known_faults, peer, FAULTS_TTL) is None:
            begun_s = self.seconds()
            try:
                faults = self.inner.faults(login, peer)
            except RejectedError as error:
                refusal = UNCHECKED.format(rid=peer.rid, error=error_name(str(error)))
                faults = list(dict.fromkeys([*faults, refusal]))
            except ClusterError:  # the last answer stays
                pass
            self.keep(self.known_faults, peer, faults, begun_s)
        return faults

    def contents(self, login: Login, peer: Peer) -> Contents:
        return self.inner.contents(login, peer)

    def written_since(self, login: Login, peer: Peer, since: datetime) -> DataSize:
        return self.inner.written_since(login, peer, since)

    def work(
        self, login: Login, peer: Peer, now: datetime, previous: datetime, overdue_after: timedelta
    ) -> Work:
        return self.inner.work(login, peer, now, previous, overdue_after)

    def names(self, login: Login, peer: Peer) -> Names:
        known = self.cached_result(self.known_names, peer, NAMES_TTL)
        if known is not None:
            found: Names = known.value
            return found
        if self.is_backed_off(peer):
            raise ClusterError(f"replica {peer.rid} did not respond recently")
        begun_s = self.seconds()
        try:
            names = self.inner.names(login, peer)
        except ClusterError:
            self.record_failure(peer, begun_s)
            raise
        self.keep(self.known_names, peer, names, begun_s)
        return names

    def activity(self, login: Login, peer: Peer, within: timedelta) -> ReplicaActivity | None:
        if self.is_backed_off(peer):
            return None
        begun_s = self.seconds()
        activity = self.inner.activity(login, peer, within)
        if activity is None:
            self.record_failure(peer, begun_s)
        return activity

    def unchanged_for(self, login: Login, peer: Peer, within: timedelta) -> timedelta:
        return self.inner.unchanged_for(login, peer, within)

    def join(
        self,
        login: Login,
        warehouse: Warehouse,
        peer: Peer,
        others: Sequence[Peer],
        catalog: Catalog | None = None,
    ) -> None:
        with self.invalidate_after(peer, *others):
            self.inner.join(login, warehouse, peer, others, catalog)

    def register_seed(self, login: Login, peer: Peer, source: Peer) -> Doubt | None:
        with self.invalidate_after(peer):
            return self.inner.register_seed(login, peer, source)

    def verify_seed(self, login: Login, peer: Peer, source: Peer) -> Doubt | None:
        return self.inner.verify_seed(login, peer, source)

    def measure_seed(self, login: Login, peer: Peer, source: Peer, since: datetime) -> Sharing:
        return self.inner.measure_seed(login, peer, source, since)

    def start_warm_up(
        self, login: Login, peer: Peer, serving: Sequence[Peer], limit: timedelta
    ) -> None:
        with self.invalidate_after(peer):
            self.inner.start_warm_up(login, peer, serving, limit)

    def end_warm_up(self, login: Login, peer: Peer) -> None:
        self.inner.end_warm_up(login, peer)

    def leave(
        self, login: Login, peer: Peer, survivors: Sequence[Peer], check: Check | None
    ) -> None:
        with self.invalidate_after(peer):
            self.inner.leave(login, peer, survivors, check)

    def drop_broken_tables(self, login: Login, peer: Peer) -> None:
        self.inner.drop_broken_tables(login, peer)
        self.forget(peer)

    def evict(self, login: Login, rid: str, survivors: Sequence[Peer]) -> None:
        self.inner.evict(login, rid, survivors)

    def queued_statements(self, login: Login, peer: Peer) -> QueuedStatements:
        return self.inner.queued_statements(login, peer)

    def dropped_databases(
        self, login: Login, peer: Peer, vanished: Names, since: datetime, others: Sequence[Peer]
    ) -> Sequence[str]:
        return self.inner.dropped_databases(login, peer, vanished, since, others)

    def follow(self, login: Login, peer: Peer, changes: DatabaseChanges) -> None:
        with self.invalidate_after(peer):
            self.inner.follow(login, peer, changes)

    def share(
        self,
        login: Login,
        peer: Peer,
        others: Sequence[Peer],
        names: Sequence[str],
        catalog: Catalog,
    ) -> Mapping[str, Refusal]:
        with self.invalidate_after(peer, *others):
            return self.inner.share(login, peer, others, names, catalog)

    def databases_to_copy(self, login: Login, source: Peer, target: Peer) -> Sequence[str]:
        return self.inner.databases_to_copy(login, source, target)

    def copy_databases(self, login: Login, source: Peer, target: Peer) -> None:
        self.inner.copy_databases(login, source, target)
        self.forget(target)

    def log_batches_to_copy(self, login: Login, source: Peer, target: Peer) -> int:
        return self.inner.log_batches_to_copy(login, source, target)

    def copy_logs(self, login: Login, source: Peer, target: Peer) -> None:
        self.inner.copy_logs(login, source, target)

    def describe_data_at_risk(
        self, login: Login, peer: Peer, survivors: Sequence[Peer], check: Check
    ) -> str:
        return self.inner.describe_data_at_risk(login, peer, survivors, check)

    def missing_collections(self, login: Login, peer: Peer, source: Peer) -> str:
        return self.inner.missing_collections(login, peer, source)

    def close_connections(self, login: Login, peer: Peer) -> None:
        self.inner.close_connections(login, peer)

    def close_all_connections(self, login: Login, peer: Peer) -> None:
        self.inner.close_all_connections(login, peer)

    def cancel_writes(self, login: Login, peer: Peer, older_than: timedelta) -> None:
        self.inner.cancel_writes(login, peer, older_than)

    def take_over(self, login: Login, peer: Peer, takeover: Takeover, keeper: str) -> Sequence[str]:
        return self.inner.take_over(login, peer, takeover, keeper)

    def running_writes(self, login: Login, peer: Peer) -> Sequence[timedelta]:
        return self.inner.running_writes(login, peer)

    def catch_up(self, login: Login, peer: Peer, sources: Sequence[Peer]) -> None:
        self.inner.catch_up(login, peer, sources)

    def quiesce(self, login: Login, peer: Peer) -> None:
        self.inner.quiesce(login, peer)
        self.forget(peer)

    def resume(self, login: Login, peer: Peer) -> None:
        self.inner.resume(login, peer)
        self.forget(peer)

    # Memory

    @contextmanager
    def invalidate_after(self, *peers: Peer) -> Iterator[None]:
        try:
            yield
        finally:
            for peer in peers:
                self.forget(peer)

    def cached_result(
        self, answers: dict[str, CachedResult], peer: Peer, counts: timedelta
    ) -> CachedResult | None:
        with self.lock:
            answer = answers.get(cache_key(peer))
        fresh = answer is not None and self.seconds() - answer.at_s < counts.total_seconds()
        return answer if fresh else None

    def keep(
        self, answers: dict[str, CachedResult], peer: Peer, value: Any, begun_s: float
    ) -> None:
        with self.lock:
            self.silent_until_s.pop(cache_key(peer), None)
            answers[cache_key(peer)] = CachedResult(at_s=begun_s, value=value)
            if len(answers) > MAX_CACHE_ENTRIES:
                del answers[next(iter(answers))]

    def forget(self, peer: Peer) -> None:
        with self.lock:
            self.probes.pop(cache_key(peer), None)
            self.known_names.pop(cache_key(peer), None)

    def record_failure(self, peer: Peer, begun_s: float) -> None:
        """Pauses queries to a replica that has timed out. A refused connection does not count,
        because it delays nothing."""
        now_s = self.seconds()
        self.forget(peer)
        if now_s - begun_s >= SLOW_FAILURE_THRESHOLD.total_seconds():
            with self.lock:
                self.silent_until_s[cache_key(peer)] = now_s + BACKOFF.total_seconds()

    def is_backed_off(self, peer: Peer) -> bool:
        with self.lock:
            until_s = self.silent_until_s.get(cache_key(peer))
            if until_s is None or self.seconds() < until_s:
                return until_s is not None
            del self.silent_until_s[cache_key(peer)]
            return False


MAX_CACHE_ENTRIES = 20_000


def cache_key(peer: Peer) -> str:
    """Includes the address in the key, so that a recreated pod starts without cached state."""
    return f"{peer.rid}@{peer.address}"
