"""Acts on the reports of one warehouse's replicas: blocks tables, returns parts, opens tables."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from datetime import datetime

from clickhouse_byoc.contract.loss import Loss, LostPart, TableLoss
from clickhouse_byoc.contract.model import Service
from clickhouse_byoc.controller.cluster import Login, ReplicaObservation
from clickhouse_byoc.controller.health.part_return import (
    Attempts,
    PartReturn,
    forget,
    read_journal,
    return_parts,
)
from clickhouse_byoc.controller.health.rounds import logged_failure
from clickhouse_byoc.controller.health.table_checks import is_running
from clickhouse_byoc.controller.health.table_guard import TableGuard
from clickhouse_byoc.warehouses.loss.blocking import tables_without_copies
from clickhouse_byoc.warehouses.loss.record import Reports

Replicas = Sequence[tuple[Service, ReplicaObservation]]


@dataclass(kw_only=True)
class Healing:
    guard: TableGuard
    without_copies: set[str] = field(default_factory=set)
    """The result of `tables_without_copies` in the last pass."""
    awaited: set[str] = field(default_factory=set)
    """The tables that lacked parts in the last pass."""
    attempts: Attempts = field(default_factory=Attempts)

    def heal(
        self,
        login: Login,
        loss: Loss,
        replicas: Replicas,
        reports: Reports,
        *,
        now: datetime,
        record_doubt: Callable[[TableLoss, LostPart], None],
    ) -> None:
        running = {one.seen.rid: one.address for _, one in replicas if is_running(one)}
        writers = [
            one.seen.rid
            for service, one in replicas
            if is_running(one) and not (service.read_only or one.seen.quieted)
        ]
        tables = {uuid: table for report in reports.values() for uuid, table in report.items()}
        is_complete = bool(running) and running.keys() <= reports.keys()
        earlier, self.without_copies = self.without_copies, tables_without_copies(loss, reports)
        recorded = {table.uuid: table for table in loss.tables}
        [address, *_] = [one.address for _, one in replicas if one.seen.rid in reports]
        with self.guard.open_keeper() as keeper:
            returning = set()
            for step in read_journal(keeper):
                is_dropped = is_complete and step.uuid not in tables
                if is_dropped or all(one.seen.rid != step.rid for _, one in replicas):
                    forget(keeper, step)
                elif step.rid in writers or not step.is_detached:
                    returning.add(step.uuid)
            self.guard.settle(
                login,
                address,
                tables,
                lacking=returning | {table.uuid for table in loss.tables if table.lacks_rows},
                released=(earlier & self.without_copies)
                | {table.uuid for table in loss.tables if table.is_released},
                may_open=is_complete,
            )
            # Since the last pass, ClickHouse cannot have given up a part of these tables.
            kept, self.awaited = self.awaited, {t.uuid for t in loss.tables if t.awaited}
            kept &= self.awaited if self.guard.keeps_parts else set()
            for uuid in sorted((returning | kept) & tables.keys()):
                returns = [
                    PartReturn(
                        sql=self.guard.sql,
                        keeper=keeper,
                        login=login,
                        rid=rid,
                        address=running[rid],
                        report=reports[rid][uuid],
                    )
                    for rid in writers
                    if uuid in reports.get(rid, ())
                ]
                table = recorded.get(uuid, TableLoss(uuid=uuid, name=tables[uuid].name))
                with logged_failure(uuid):
                    for step in return_parts(keeper, table, returns, self.attempts, now):
                        record_doubt(table, LostPart(name=step.part, replica=step.rid))
                        forget(keeper, step)
        if not self.awaited:
            self.attempts = Attempts()
