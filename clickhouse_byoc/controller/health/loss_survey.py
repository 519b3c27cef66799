"""Records the parts that a warehouse lacks, brings them back, and answers requests about them."""

import re
from collections.abc import Callable, Mapping
from contextlib import AbstractContextManager, suppress
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from functools import partial

from clickhouse_byoc.common.cluster_error import ClusterError
from clickhouse_byoc.common.redaction import redacted
from clickhouse_byoc.contract.loss import MAX_NOTES, Loss, LostPart
from clickhouse_byoc.contract.model import Warehouse
from clickhouse_byoc.contract.names import WAKE
from clickhouse_byoc.contract.schemas.records import write
from clickhouse_byoc.controller.clickhouse.missing_parts import read_replica
from clickhouse_byoc.controller.clickhouse.sql_client import RejectedError, Sql, SqlError
from clickhouse_byoc.controller.cluster import Cluster, Key, Login
from clickhouse_byoc.controller.health.healing import Findings, Healing, Replicas
from clickhouse_byoc.controller.health.rounds import Checks, run_logged
from clickhouse_byoc.controller.health.table_checks import TableChecks
from clickhouse_byoc.controller.health.table_guard import TableGuard
from clickhouse_byoc.controller.keeper_recovery.keeper_client import KeeperSession, keeper_session
from clickhouse_byoc.controller.kubernetes.client import SERVICE, WAREHOUSE, KubeClient
from clickhouse_byoc.controller.reconcile.keeper.definitions_copy import serving_address
from clickhouse_byoc.scaling.replicas import PodPhase
from clickhouse_byoc.warehouses.loss import statements
from clickhouse_byoc.warehouses.loss.consequences import loss_conditions
from clickhouse_byoc.warehouses.loss.record import (
    Reports,
    TableReport,
    acknowledged,
    with_dropped,
    with_reports,
)
from clickhouse_byoc.warehouses.loss.restoration import PartKey, attachments, left_out, with_parts
from clickhouse_byoc.warehouses.loss.returning import read_detached
from clickhouse_byoc.warehouses.server.storage_profiles import PROFILES

EVERY = timedelta(seconds=4)
"""While a table lacks parts."""
INTERVAL, FULL_INTERVAL = timedelta(seconds=25), timedelta(minutes=10)
"""The counters are read if a replica shows a sign of loss, and otherwise at the longer interval."""
SURVEY_TIMEOUT = timedelta(seconds=30)
OUTCOME_UNKNOWN = re.compile("UNKNOWN_STATUS|KEEPER_EXCEPTION|Coordination::|TIMEOUT")
MAX_ERROR_CHARS = 300
SKIPPED = "ClickHouse has left it in system.detached_parts, because it equals a part just attached"


@dataclass(frozen=True, kw_only=True)
class QuietLook:
    """A reading of all counters that found no broken part."""

    at: datetime
    signs: Mapping[str, int]


@dataclass(kw_only=True)
class Memory:
    """What the survey remembers about one warehouse. A new controller starts without it."""

    healing: Healing
    asked_at: datetime | None = None
    quiet: QuietLook | None = None
    has_blocked_tables: bool = False

    @property
    def is_busy(self) -> bool:
        healing = self.healing
        return bool(self.has_blocked_tables or healing.guard.just_blocked or healing.without_copies)


@dataclass(kw_only=True)
class LossSurvey:
    kube: KubeClient
    cluster: Cluster
    sql: Sql
    namespace: str
    clock: Callable[[], datetime]
    open_keeper: Callable[[str], AbstractContextManager[KeeperSession]] = keeper_session
    memories: dict[str, Memory] = field(default_factory=dict)
    table_checks: dict[str, TableChecks] = field(default_factory=dict)

    def due(self) -> Checks:
        names = {each["metadata"]["name"] for each in self.kube.list(WAREHOUSE, self.namespace, {})}
        for name in set(self.memories.copy()) - names:
            self.memories.pop(name)
            self.table_checks.pop(name, None)
        return {name: partial(self.survey, name) for name in names}

    def memory_of(self, warehouse: Warehouse) -> Memory:
        if (known := self.memories.get(warehouse.name)) is not None:
            return known
        guard = TableGuard(
            sql=self.sql,
            open_keeper=partial(self.keeper_of, Key(warehouse.namespace, warehouse.name)),
            keeps_parts=not PROFILES[warehouse.profile].capabilities.shared_bytes,
        )
        return self.memories.setdefault(warehouse.name, Memory(healing=Healing(guard=guard)))

    def keeper_of(self, key: Key) -> AbstractContextManager[KeeperSession]:
        if found := self.cluster.warehouse(key):
            observed = self.cluster.observe_warehouse(self.cluster.deployment(), found[0])
            if address := serving_address(found[0], observed):
                return self.open_keeper(address)
        raise ClusterError(f"Keeper of warehouse {key.name} has no majority")

    def survey(self, name: str) -> None:
        key, now = Key(self.namespace, name), self.clock()
        found = self.cluster.warehouse(key)
        if found is None or found[0].deleting:
            return
        warehouse, memory = found[0], self.memory_of(found[0])
        is_due = memory.asked_at is None or now - memory.asked_at >= INTERVAL
        urgent = bool(warehouse.loss.open_tables) or wants_restore(warehouse) or memory.is_busy
        if not (urgent or is_due):
            return
        if is_due:
            memory.asked_at = now
        if urgent:  # a stale record could forget that a part was attached
            self.kube.refresh_object(WAREHOUSE, self.namespace, name)
            warehouse = (self.cluster.warehouse(key) or found)[0]
        replicas = [
            (service, one)
            for service in self.cluster.services_of(key)
            for one in self.cluster.observe(service)
        ]
        running = {r.seen.rid: r.address for _, r in replicas if r.seen.pod is PodPhase.READY}
        login = None if warehouse.recovering else self.cluster.login(warehouse)
        if login is None:
            memory.healing.guard.permissions.clear()  # a recovered Keeper has new nodes
        reports = self.read(login, warehouse, running, urgent=urgent) if login else {}
        # A replica without clients fetches parts for other reasons too.
        for rid in reports.keys() - {one.seen.rid for _, one in replicas if one.seen.holds_data}:
            reports[rid] = {u: replace(each, missing=()) for u, each in reports[rid].items()}
        loss = with_reports(warehouse.loss, reports, {one.seen.rid for _, one in replicas}, now)
        warehouse = self.record(warehouse, acknowledged(loss, warehouse.loss_acknowledgement, now))
        if login and reports and (any(reports.values()) or memory.has_blocked_tables):
            warehouse = self.heal(login, warehouse, replicas, reports)
        if wants_restore(warehouse):
            self.restore(login, warehouse, running, reports)
        elif login and is_due:
            run_logged(name, partial(self.check_tables, login, warehouse))

    def heal(
        self, login: Login, warehouse: Warehouse, replicas: Replicas, reports: Reports
    ) -> Warehouse:
        """Returns the warehouse with the record as it is afterwards."""
        healing, now = self.memory_of(warehouse).healing, self.clock()

        def record(change: Callable[[Loss], Loss]) -> None:
            nonlocal warehouse
            warehouse = self.record(warehouse, change(warehouse.loss))

        found = Findings(
            login=login,
            loss=warehouse.loss,
            replicas=replicas,
            reports=reports,
            now=now,
            record=record,
        )
        run_logged(warehouse.name, partial(healing.heal, found))
        services = {service.name: service for service, _ in replicas}
        has_writer = any(one.seen.rid in reports and not its.read_only for its, one in replicas)
        for name in services if healing.awaited and not has_writer else ():
            if services[name].is_primary:  # a read-only replica cannot attach its own copies
                call = {"metadata": {"annotations": {WAKE: f"parts-{now:%H%M}"}}}
                self.kube.patch(SERVICE, self.namespace, name, call)
        return warehouse

    def check_tables(self, login: Login, warehouse: Warehouse) -> None:
        """These checks are part of the survey, so that the record of a loss has only one writer."""
        new = TableChecks(cluster=self.cluster, sql=self.sql, clock=self.clock)
        self.table_checks.setdefault(warehouse.name, new).check(
            login,
            warehouse,
            lambda found: self.record(warehouse, with_dropped(warehouse.loss, found, self.clock())),
        )

    def read(
        self, login: Login, warehouse: Warehouse, running: Mapping[str, str], *, urgent: bool
    ) -> dict[str, Mapping[str, TableReport]]:
        """Returns the reports of the running replicas, or no reports if nothing can have
        changed."""
        memory, now = self.memory_of(warehouse), self.clock()
        signs, broken, blocked = {}, 0, 0
        memory.healing.guard.just_blocked.clear()
        for rid, address in running.items():
            with suppress(SqlError):  # a replica without a report stays unknown
                [row] = self.sql.rows(login, address, statements.SIGNS)
                signs[rid], blocked = row["given_up"], blocked + row["blocked"]
                broken += row["broken"] + row["checking"] + row["blocked"]
        last, memory.has_blocked_tables = memory.quiet, bool(blocked)
        if (
            last
            and last.signs == signs
            and now - last.at < FULL_INTERVAL
            and not (broken or urgent)
        ):
            return {}
        if not urgent:
            memory.healing.guard.permissions.clear()  # so that they are compared with Keeper's
        reports: dict[str, Mapping[str, TableReport]] = {}
        for rid in signs:
            with suppress(SqlError):  # a replica without a report stays unknown
                reports[rid] = read_replica(self.sql, login, running[rid], warehouse.loss)
        counts = [each.counted for report in reports.values() for each in report.values()]
        recorded = {table.uuid: table.counted for table in warehouse.loss.tables}
        news = any(t.counted != recorded.get(u, 0) for r in reports.values() for u, t in r.items())
        memory.quiet = None
        if len(reports) == len(signs) and None not in counts and not (news or broken):
            memory.quiet = QuietLook(at=now, signs=signs)
        return reports

    def record(self, warehouse: Warehouse, loss: Loss) -> Warehouse:
        before, after = warehouse.loss, replace(warehouse, loss=loss)
        if loss == before:
            return after
        self.cluster.report(warehouse, {"loss": write(loss)})
        if loss.acknowledged_at != before.acknowledged_at:
            self.cluster.announce(warehouse, "LossAcknowledged", f"Loss {before.id} was accepted")
        elif loss.id not in ("", before.id):
            [condition] = loss_conditions(after)
            self.cluster.announce(warehouse, condition.reason, condition.message, warning=True)
        return after

    def restore(
        self,
        login: Login | None,
        warehouse: Warehouse,
        running: Mapping[str, str],
        reports: Reports,
    ) -> None:
        """If the copy of one replica cannot be attached, that of the next one is tried."""
        errors: dict[PartKey, str] = {}
        for rid in reports if login else ():
            assert login is not None
            due = list(attachments(warehouse.loss, reports, rid))
            parts = {each.key: LostPart(name=each.key[1], replica=rid) for each in due}
            warehouse = self.record(warehouse, with_parts(warehouse.loss, parts))
            for each in due:
                try:
                    if each.folder is not None:
                        text = statements.attach(
                            each.database, each.table, each.key[1], each.folder
                        )
                        self.sql.run(login, running[rid], text)
                except SqlError as error:
                    why = str(error).split("DB::Exception: ", 1)[-1]
                    errors[each.key] = redacted(why)[:MAX_ERROR_CHARS]
                    if not isinstance(error, RejectedError):
                        break
                    if not OUTCOME_UNKNOWN.search(str(error)):
                        parts[each.key] = LostPart(name=each.key[1])
                else:
                    detached = read_detached(each.database, each.table)
                    if {"name": each.key[1]} in self.sql.rows(login, running[rid], detached):
                        errors[each.key] = SKIPPED
                    else:
                        parts[each.key] = replace(parts[each.key], restored=True)
            warehouse = self.record(warehouse, with_parts(warehouse.loss, parts))
        notes = tuple(left_out(warehouse.loss, reports, errors))[:MAX_NOTES]
        request = warehouse.parts_request
        self.record(warehouse, replace(warehouse.loss, restore_seen=request, restore_notes=notes))


def wants_restore(warehouse: Warehouse) -> bool:
    return warehouse.parts_request not in ("", warehouse.loss.restore_seen)
