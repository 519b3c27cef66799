"""Durations of queries, as a histogram of each service.

ClickHouse exports no histogram of them, so the controller counts the entries of `system.query_log`
once a minute, on replicas that run anyway. Nothing goes through a service's address, so no service
wakes up, and idling ignores the controller's own queries.
"""

from __future__ import annotations

import asyncio
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from itertools import accumulate

import structlog
from prometheus_client.core import HistogramMetricFamily
from prometheus_client.registry import Collector

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.contract.model import Service
from clickhouse_byoc.controller.clickhouse.sql_client import Row, Sql
from clickhouse_byoc.controller.cluster import Cluster, Key, Login, Peer
from clickhouse_byoc.controller.parallel_queries import MapFunction, map_sequentially
from clickhouse_byoc.warehouses.server.duration_statements import BOUNDS_MS, KINDS, durations

POLL_INTERVAL = timedelta(seconds=60)
LOG_FLUSH_DELAY = timedelta(seconds=15)
"""Servers write their log every 7.5 seconds."""
MAX_LOOKBACK = timedelta(minutes=15)
"""If a replica does not respond for longer, its queries from that period are not counted."""

log = structlog.get_logger("query durations")

ServiceName = tuple[str, str]
"""Warehouse and service."""


@dataclass(kw_only=True)
class Histogram:
    counts: Counter[int] = field(default_factory=Counter)
    """The number of queries by upper bound in milliseconds. The key 0 counts longer queries."""
    total_ms: int = 0

    def add(self, row: Row) -> None:
        self.counts[row["bound_ms"]] += row["queries"]
        self.total_ms += row["total_ms"]

    @property
    def buckets(self) -> Iterator[tuple[str, float]]:
        """Returns cumulative counts, because each bucket of Prometheus contains those below it."""
        names = [*(str(bound / 1000) for bound in BOUNDS_MS), "+Inf"]
        return zip(names, accumulate(self.counts[b] for b in (*BOUNDS_MS, 0)), strict=True)


@dataclass(frozen=True, kw_only=True)
class PollTarget:
    login: Login
    peer: Peer
    service: ServiceName


@dataclass(kw_only=True, eq=False)
class QueryDurations(Collector):
    cluster: Cluster
    sql: Sql
    namespace: str
    clock: Callable[[], datetime]
    ask: MapFunction = map_sequentially
    histograms: dict[ServiceName, Mapping[str, Histogram]] = field(default_factory=dict)
    counted_until: dict[str, datetime] = field(default_factory=dict)
    """The time up to which queries are counted, by the address of the replica."""

    def collect(self) -> Iterator[HistogramMetricFamily]:
        family = HistogramMetricFamily(
            "byoc_query_duration_seconds",
            "Durations of user queries, from the query logs of the replicas.",
            labels=["warehouse", "service", "kind"],
        )
        for names, kinds in list(self.histograms.items()):
            for kind, histogram in kinds.items():
                total_s = histogram.total_ms / 1000
                family.add_metric([*names, kind], list(histogram.buckets), total_s)
        yield family

    def tick(self) -> None:
        until = self.clock() - LOG_FLUSH_DELAY
        services = self.cluster.services(self.namespace)
        questions = [
            each for each in self.poll_targets(services) if self.is_known(each.peer, until)
        ]
        answers = self.ask(lambda question: self.rows(question, until), questions)
        for question, rows in zip(questions, answers, strict=True):
            for row in rows:
                self.histograms[question.service][row["kind"]].add(row)

    def poll_targets(self, services: Sequence[Service]) -> list[PollTarget]:
        """Returns a target for each serving replica, and forgets the services that are gone."""
        by_warehouse: dict[str, list[Service]] = {}
        for service in services:
            by_warehouse.setdefault(service.warehouse, []).append(service)
        found = [
            PollTarget(login=login, peer=peer, service=(name, peer.service))
            for name, siblings in by_warehouse.items()
            if (login := self.login(name)) is not None
            for peer in self.cluster.peers(siblings)
        ]
        present = {(service.warehouse, service.name) for service in services}
        for gone in self.histograms.keys() - present:
            del self.histograms[gone]
        for names in {question.service for question in found} - self.histograms.keys():
            self.histograms[names] = {kind: Histogram() for kind in KINDS}
        addresses = {question.peer.address for question in found}
        for address in self.counted_until.keys() - addresses:
            del self.counted_until[address]
        return found

    def login(self, warehouse: str) -> Login | None:
        found = self.cluster.warehouse(Key(self.namespace, warehouse))
        return self.cluster.login(found[0]) if found else None

    def is_known(self, peer: Peer, until: datetime) -> bool:
        """Counting starts at the second poll: Prometheus needs a sample from before an increase."""
        return self.counted_until.setdefault(peer.address, until) < until

    def rows(self, question: PollTarget, until: datetime) -> Sequence[Row]:
        """A replica that does not respond is asked about the same period again."""
        address = question.peer.address
        since = max(self.counted_until[address], until - MAX_LOOKBACK)
        try:
            rows = self.sql.rows(question.login, address, durations(since, until))
        except ClusterError as error:
            log.info("no query durations", replica=question.peer.rid, error=str(error))
            return ()
        self.counted_until[address] = until
        return rows


async def poll_forever(counted: QueryDurations, every: timedelta = POLL_INTERVAL) -> None:
    while True:
        try:
            await asyncio.to_thread(counted.tick)
        except ClusterError as error:
            log.warning("cannot count queries", error=str(error))
        except Exception:
            log.exception("unexpected error while counting queries")
        await asyncio.sleep(every.total_seconds())
