"""Acts on the reports of one warehouse's replicas: blocks tables, returns parts, opens tables."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from functools import cached_property, partial

from clickhouse_byoc.contract.loss import Loss, LostPart, TableLoss
from clickhouse_byoc.contract.model import Service
from clickhouse_byoc.controller.cluster import Login, ReplicaObservation
from clickhouse_byoc.controller.health.part_return import (
    ISOLATED,
    Attempts,
    PartReturn,
    forget,
    read_journal,
    return_parts,
)
from clickhouse_byoc.controller.health.rounds import logged_failure
from clickhouse_byoc.controller.health.table_checks import is_running
from clickhouse_byoc.controller.health.table_guard import TableGuard
from clickhouse_byoc.controller.keeper_recovery.keeper_client import KeeperSession
from clickhouse_byoc.warehouses.loss import statements
from clickhouse_byoc.warehouses.loss.blocking import tables_without_copies
from clickhouse_byoc.warehouses.loss.record import (
    Reports,
    TableReport,
    with_doubtful_part,
    with_failed_inserts,
)
from clickhouse_byoc.warehouses.loss.returning import fetches_in, read_parts, read_queue
from clickhouse_byoc.warehouses.server.parts import uncovered_parts

Replicas = Sequence[tuple[Service, ReplicaObservation]]


@dataclass(frozen=True, kw_only=True)
class Findings:
    """What one pass of the survey has found."""

    login: Login
    loss: Loss
    replicas: Replicas
    reports: Reports
    now: datetime
    record: Callable[[Callable[[Loss], Loss]], None]
    """Applies a change to the stored record."""

    @cached_property
    def tables(self) -> Mapping[str, TableReport]:
        return {uuid: table for report in self.reports.values() for uuid, table in report.items()}

    @cached_property
    def addresses(self) -> Mapping[str, str]:
        """Returns those of the replicas that have answered."""
        return {e.seen.rid: e.address for _, e in self.replicas if e.seen.rid in self.reports}

    @cached_property
    def writers(self) -> list[str]:
        return [
            one.seen.rid
            for service, one in self.replicas
            if is_running(one) and not (service.read_only or one.seen.quieted)
        ]

    @cached_property
    def is_complete(self) -> bool:
        """Every replica that may have clients has answered."""
        running = {one.seen.rid for _, one in self.replicas if is_running(one)}
        return bool(running) and running <= self.reports.keys()

    def record_of(self, uuid: str) -> TableLoss:
        new = TableLoss(uuid=uuid, name=self.tables[uuid].name)
        return next((table for table in self.loss.tables if table.uuid == uuid), new)


@dataclass(kw_only=True)
class Healing:
    guard: TableGuard
    without_copies: set[str] = field(default_factory=set)
    """The result of `tables_without_copies` in the last pass."""
    awaited: set[str] = field(default_factory=set)
    """The tables that lacked parts in the last pass."""
    attempts: Attempts = field(default_factory=Attempts)

    def heal(self, found: Findings) -> None:
        loss, earlier = found.loss, self.without_copies
        self.without_copies = tables_without_copies(loss, found.reports)
        with self.guard.open_keeper() as keeper:
            returning = unfinished_returns(keeper, found)
            for uuid in earlier & self.without_copies:
                if parts := self.find_failed_inserts(keeper, found, uuid):
                    table = found.record_of(uuid)
                    found.record(partial(with_failed_inserts, table=table, parts=parts))
            self.guard.settle(
                found.login,
                next(iter(found.addresses.values())),
                found.tables,
                lacking=returning | {table.uuid for table in loss.tables if table.lacks_rows},
                released=(earlier & self.without_copies)
                | {table.uuid for table in loss.tables if table.is_released},
                may_open=found.is_complete,
            )
            # Since the last pass, ClickHouse cannot have given up a part of these tables.
            kept, self.awaited = self.awaited, {t.uuid for t in loss.tables if t.awaited}
            kept &= self.awaited if self.guard.keeps_parts else set()
            for uuid in sorted((returning | kept) & found.tables.keys()):
                with logged_failure(uuid):
                    self.return_parts(keeper, found, uuid)
        if not self.awaited:
            self.attempts = Attempts()
            for address in found.addresses.values():
                self.release_held_parts(found.login, address)

    def release_held_parts(self, login: Login, address: str) -> None:
        """Restarts each table that still has a broken part in memory, although its rows are back in
        a merged part. The part's fetch would stay in the queue, and no SYNC REPLICA would end."""
        sql = self.guard.sql
        for row in sql.rows(login, address, statements.HELD_PARTS):
            name = row["database"], row["table"]
            active = [each["name"] for each in sql.rows(login, address, read_parts(*name))]
            if not uncovered_parts(row["names"], active):
                sql.run(login, address, statements.restart(*name))

    def find_failed_inserts(self, keeper: KeeperSession, found: Findings, uuid: str) -> list[str]:
        """Returns the parts that a replica wants and none has, and that never had their quorum."""
        table, wanted = found.tables[uuid], set()
        for rid, address in found.addresses.items():
            if uuid in found.reports[rid]:
                statement = read_queue(table.database, table.table)
                wanted |= fetches_in(self.guard.sql.rows(found.login, address, statement))
        folders = (f"{table.path}/quorum/{name}" for name in ("parallel", "failed_parts"))
        unconfirmed = wanted.intersection(p for folder in folders for p in keeper.children(folder))
        replicas = keeper.children(f"{table.path}/replicas")
        return [
            part
            for part in sorted(unconfirmed)
            if not any(
                keeper.get_all([f"{table.path}/replicas/{r}/parts/{part}" for r in replicas])
            )
        ]

    def return_parts(self, keeper: KeeperSession, found: Findings, uuid: str) -> None:
        returns = [
            PartReturn(
                sql=self.guard.sql,
                keeper=keeper,
                login=found.login,
                rid=rid,
                address=found.addresses[rid],
                report=found.reports[rid][uuid],
            )
            for rid in found.writers
            if uuid in found.reports.get(rid, ())
        ]
        table = found.record_of(uuid)
        for step in return_parts(keeper, table, returns, self.attempts, found.now):
            part = LostPart(name=step.part, replica=step.rid)
            found.record(partial(with_doubtful_part, table=table, part=part, now=found.now))
            forget(keeper, step)


def unfinished_returns(keeper: KeeperSession, found: Findings) -> set[str]:
    """Returns the tables that must wait for a return. Forgets those of what no longer exists."""
    tables = set()
    for step in read_journal(keeper):
        is_dropped = found.is_complete and step.uuid not in found.tables
        if is_dropped or all(one.seen.rid != step.rid for _, one in found.replicas):
            forget(keeper, step)
        elif step.rid in found.writers or not step.is_detached:
            tables.add(step.uuid)
    for uuid in keeper.children(ISOLATED):
        if found.is_complete and uuid not in found.tables:
            keeper.delete_tree(f"{ISOLATED}/{uuid}")
        else:
            tables.add(uuid)
    return tables
