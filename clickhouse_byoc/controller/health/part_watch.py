"""Looks at each replica every second, for parts that it has set aside or cannot fetch."""

from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from functools import partial

from clickhouse_byoc.controller.clickhouse.missing_parts import read_missing, read_tables
from clickhouse_byoc.controller.clickhouse.sql_client import Sql, SqlError
from clickhouse_byoc.controller.cluster import Key
from clickhouse_byoc.controller.health.failed_inserts import fail_insert
from clickhouse_byoc.controller.health.loss_survey import LossSurvey
from clickhouse_byoc.controller.health.rounds import Checks
from clickhouse_byoc.controller.health.table_checks import is_running
from clickhouse_byoc.warehouses.loss import statements

EVERY = timedelta(seconds=1)
MAX_CHECKS_PER_ROUND, MAX_ROUNDS_PER_CHECK = 50, 5
"""In a large deployment the replicas take turns, and each is checked at least every 5 seconds."""
ATTENTIVE_FOR = timedelta(seconds=10)
"""A part is set aside a moment after its check has failed, or after the server has started."""
LIST_TABLES_EVERY = timedelta(seconds=30)
"""Their number does not show a table that has replaced another."""


@dataclass(kw_only=True)
class WatchedReplica:
    failures: int | None = None
    keeper_errors: int | None = None
    tables: int | None = None
    attentive_until: datetime
    listed_at: datetime


@dataclass(kw_only=True)
class PartWatch:
    survey: LossSurvey
    sql: Sql
    clock: Callable[[], datetime]
    replicas: dict[str, WatchedReplica] = field(default_factory=dict)
    rounds: int = 0

    def due(self) -> Checks:
        cluster, checks = self.survey.cluster, {}
        for service in cluster.services(self.survey.namespace):
            warehouse = Key(service.namespace, service.warehouse)
            for one in filter(is_running, cluster.observe(service)):
                checks[one.pod] = partial(self.check, warehouse, one.pod, one.address)
        for name in set(self.replicas.copy()) - set(checks):
            del self.replicas[name]
        self.rounds += 1
        turns = min(1 + len(checks) // MAX_CHECKS_PER_ROUND, MAX_ROUNDS_PER_CHECK)
        return {name: checks[name] for name in sorted(checks)[self.rounds % turns :: turns]}

    def check(self, key: Key, name: str, address: str) -> None:
        cluster, sql, now = self.survey.cluster, self.sql, self.clock()
        found = cluster.warehouse(key)
        if found is None or found[0].recovering or not (login := cluster.login(found[0])):
            return
        try:
            [pulse] = sql.rows(login, address, statements.PULSE)
        except SqlError:  # the next check sees the same counters
            return
        new = WatchedReplica(attentive_until=now, listed_at=now)
        replica, guard = (
            self.replicas.setdefault(name, new),
            self.survey.memory_of(found[0]).healing.guard,
        )
        has_started = timedelta(seconds=pulse["uptime_s"]) < ATTENTIVE_FOR
        if pulse["failures"] != replica.failures or has_started:
            replica.failures, replica.attentive_until = pulse["failures"], now + ATTENTIVE_FOR
        if now < replica.attentive_until and (missing := read_missing(sql, login, address)[1]):
            guard.block(login, address, missing)
        if pulse["tables"] != replica.tables or now - replica.listed_at >= LIST_TABLES_EVERY:
            guard.keep_parts(read_tables(sql, login, address))
            replica.tables, replica.listed_at = pulse["tables"], now
        if pulse["keeper_errors"] != replica.keeper_errors:  # it may have tried to fail an insert
            if parts := sql.rows(login, address, statements.UNCONFIRMED_PARTS):
                with guard.open_keeper() as keeper:
                    for each in parts:
                        fail_insert(keeper, each["path"], each["name"])
            replica.keeper_errors = pulse["keeper_errors"]
