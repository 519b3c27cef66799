"""Puts the parts that replicas have set aside back into their tables, under their own names."""

import json
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import asdict, dataclass, field, replace
from datetime import datetime, timedelta

from clickhouse_byoc.contract.loss import TableLoss
from clickhouse_byoc.controller.clickhouse.sql_client import RejectedError, Sql, SqlError
from clickhouse_byoc.controller.cluster import Login
from clickhouse_byoc.controller.health.failed_inserts import confirm_insert
from clickhouse_byoc.controller.keeper_recovery.keeper_client import KeeperSession
from clickhouse_byoc.warehouses.backups.table_restore import pull_log
from clickhouse_byoc.warehouses.keeper.recovery_statements import drop_detached
from clickhouse_byoc.warehouses.loss import returning, statements
from clickhouse_byoc.warehouses.loss.record import TableReport
from clickhouse_byoc.warehouses.loss.returning import Return
from clickhouse_byoc.warehouses.server.parts import uncovered_parts
from clickhouse_byoc.warehouses.server.sharing_statements import table_in

JOURNAL = "/byoc/returns"
ISOLATED = "/byoc/isolated"
"""A node for each table whose merges are off. It has the table's own limit of merges."""
ONLY_HERE = {"distributed_ddl_task_timeout": 0}
"""The other replicas apply the statement later. They get no part that they could merge."""
IN_A_MERGE = "PART_IS_TEMPORARILY_LOCKED"
MAX_COPIES, MAX_REFUSALS = 200, 3
"""For each table and replica in one pass. Inserts may wait for their quorum meanwhile."""
MAX_ANNOUNCEMENT_ATTEMPTS = 5
TRY_AGAIN_AFTER = timedelta(seconds=12)
"""After a pass without a success. Each one adds two statements to the log of the database."""
RETURN_AGAIN_AFTER = timedelta(seconds=30)
"""A part can be attached although one of its objects is missing. Its check then fails."""


def read_journal(keeper: KeeperSession) -> list[Return]:
    nodes = keeper.get_all([f"{JOURNAL}/{name}" for name in keeper.children(JOURNAL)])
    return [Return(**json.loads(node.data)) for node in nodes if node]


def forget(keeper: KeeperSession, step: Return) -> None:
    keeper.delete_tree(f"{JOURNAL}/{step.id}")


@dataclass(kw_only=True)
class Attempts:
    """When copies were last tried, so that a few bad ones do not keep the others waiting."""

    refused_at: dict[str, datetime] = field(default_factory=dict)
    attached_at: dict[str, datetime] = field(default_factory=dict)
    in_vain_at: dict[str, datetime] = field(default_factory=dict)
    """The last pass in which no copy of a table could be attached."""

    def due(self, steps: Sequence[Return], now: datetime) -> list[Return]:
        long_ago = now - RETURN_AGAIN_AFTER
        ready = [each for each in steps if self.attached_at.get(each.id, long_ago) <= long_ago]
        ready.sort(key=lambda each: (each.id in self.refused_at, self.refused_at.get(each.id, now)))
        return ready[:MAX_COPIES]


@dataclass(frozen=True, kw_only=True)
class PartReturn:
    """The returns of one table on one replica. Each method can be interrupted at any point."""

    sql: Sql
    keeper: KeeperSession
    login: Login
    rid: str
    address: str
    report: TableReport

    @property
    def name(self) -> tuple[str, str]:
        return self.report.database, self.report.table

    @property
    def log(self) -> str:
        return f"{self.report.path}/log"

    def prepare(
        self, table: TableLoss, begun: Sequence[Return], attempts: Attempts, now: datetime
    ) -> list[Return]:
        """Turns broken copies into detached parts. Returns the steps whose outcome is unknown."""
        folders = returning.copies_to_return(table, self.report)
        for step in begun:  # one copy returns, and the other replicas fetch the part
            folders.pop(step.part, None)
        new = [
            Return(uuid=table.uuid, rid=self.rid, part=part, folder=folder, after_entry="")
            for part, folder in folders.items()
        ]
        due, refusals = attempts.due(new, now), 0
        if not due or self.sql.rows(self.login, self.address, returning.read_renames(*self.name)):
            return []
        self.stop_merges(table.uuid)
        attempts.in_vain_at[table.uuid] = now
        for step in due:
            step = self.save(replace(step, after_entry=max(self.keeper.children(self.log) or [""])))
            self.run(returning.set_sends(*self.name, stopped=True))
            try:
                attach = statements.attach(*self.name, step.part, step.folder)
                self.run(attach, {"query_id": step.id})
                attempts.attached_at[step.id] = now
                attempts.in_vain_at.pop(table.uuid, None)
            except RejectedError:  # the folders show what has happened
                attempts.refused_at[step.id], refusals = now, refusals + 1
            if not self.detach(step):
                return [step]
            if refusals >= MAX_REFUSALS:
                break
        return []

    def detach(self, step: Return) -> bool:
        """Ends the time of a copy under its new name. Returns False if its rows may have stayed."""
        if self.sql.rows(self.login, self.address, returning.read_running(step.id)):
            raise SqlError(f"replica {self.rid} is still attaching part {step.part}")
        if not step.entry and step.folder in self.names(returning.read_detached(*self.name)):
            forget(self.keeper, step)
            return True
        if not step.entry:
            step = self.save(replace(step, entry=step.find_entry(self.read_log(step))))
        if step.attached_as in self.names(returning.read_parts(*self.name)):
            try:
                self.run(returning.detach(*self.name, step.attached_as))
            except RejectedError as error:
                if IN_A_MERGE not in str(error):
                    raise
                return False
        is_detached = step.attached_as in self.names(returning.read_detached(*self.name))
        if not is_detached and any(row["type"] == "DROP_PART" for row in self.read_queue()):
            raise SqlError(f"replica {self.rid} is still detaching part {step.attached_as}")
        # An earlier announcement may have taken the copy at once.
        is_detached = is_detached or step.was_detached(self.read_log(step))
        if is_detached:
            self.save(replace(step, is_detached=True))
        return is_detached

    def advance(
        self, steps: Sequence[Return], table: TableLoss, replicas: Sequence[PartReturn]
    ) -> None:
        """Announces detached copies, checks those that are back, and drops those that are spare."""
        lacking = self.read_lacking()
        detached = self.names(returning.read_detached(*self.name))
        for step in steps:
            if f"attaching_{step.attached_as}" in detached:
                continue
            if step.attached_as not in detached:
                self.check(step)
                if not self.is_confirmed(step):
                    continue
            elif step.part in lacking:
                self.announce(step)
                continue
            # Beside a loss, a copy may have the only rows of a part that was given up.
            for replica in () if table.lost else replicas:
                replica.drop_spare(step)
            forget(self.keeper, step)

    def announce(self, step: Return) -> None:
        """Writes the log entry. Each drop raises the log's version, so none can go unnoticed."""
        for _ in range(0 if step.is_announced else MAX_ANNOUNCEMENT_ATTEMPTS):
            log = self.keeper.get(self.log)
            self.run(pull_log(*self.name))
            if log is None or not returning.may_announce(self.read_queue(), step.part):
                return
            if self.keeper.append(self.log, log.version, "log-", step.announcement.encode()):
                self.save(replace(step, is_announced=True))
                return

    def check(self, step: Return) -> None:
        """A merge or a mutation may have replaced the part, and a large one may take too long."""
        with suppress(SqlError):  # if it is damaged after all, the watch blocks its table again
            self.run(returning.check_part(*self.name, step.part))

    def is_confirmed(self, step: Return) -> bool:
        """A part that is damaged after all, or was dropped, has no insert to wait for."""
        is_back = not uncovered_parts([step.part], self.names(returning.read_parts(*self.name)))
        return not is_back or confirm_insert(self.keeper, self.report.path, step.part)

    def stop_merges(self, uuid: str) -> None:
        """While a copy has its new name, it must neither be merged nor reach another replica."""
        [own] = self.sql.rows(self.login, self.address, returning.read_merge_limit(*self.name))
        self.keeper.create(f"{ISOLATED}/{uuid}", own["value"].encode())  # the first value stays
        self.run(returning.set_merge_limit(*self.name, "0"), ONLY_HERE)

    def drop_spare(self, step: Return) -> None:
        """Drops the copy with the new name, unless this replica still needs the part."""
        has_copy = step.attached_as in self.names(returning.read_detached(*self.name))
        if has_copy and step.part not in self.read_lacking():
            self.run(drop_detached(table_in(*self.name), [step.attached_as]))

    def save(self, step: Return) -> Return:
        self.keeper.put(f"{JOURNAL}/{step.id}", json.dumps(asdict(step)).encode())
        return step

    def read_log(self, step: Return) -> list[str]:
        """Returns the entries since the step began."""
        later = [name for name in self.keeper.children(self.log) if name > step.after_entry]
        nodes = self.keeper.get_all([f"{self.log}/{name}" for name in later])
        return [node.data.decode(errors="replace") for node in nodes if node]

    def read_lacking(self) -> list[str]:
        """Returns the parts that the replica wants, unless it has their rows in a merged part."""
        wanted = returning.fetches_in(self.read_queue())
        return uncovered_parts(wanted, self.names(returning.read_parts(*self.name)))

    def read_queue(self) -> list[dict[str, str]]:
        return self.sql.rows(self.login, self.address, returning.read_queue(*self.name))

    def names(self, statement: str) -> set[str]:
        return {row["name"] for row in self.sql.rows(self.login, self.address, statement)}

    def run(self, statement: str, settings: Mapping[str, str | int] | None = None) -> None:
        self.sql.run(self.login, self.address, statement, settings)


def return_parts(
    keeper: KeeperSession,
    table: TableLoss,
    replicas: Sequence[PartReturn],
    attempts: Attempts,
    now: datetime,
) -> list[Return]:
    """Takes the returns of one table as far as they go. Returns those whose outcome is unknown."""

    def journal(*among: PartReturn) -> list[Return]:
        steps = (each for each in read_journal(keeper) if each.uuid == table.uuid)
        return [step for step in steps if not among or any(step.rid == r.rid for r in among)]

    unknown = [
        step
        for replica in replicas
        for step in journal(replica)
        if not step.is_detached and not replica.detach(step)
    ]
    in_vain_at = attempts.in_vain_at.get(table.uuid)
    is_due = in_vain_at is None or now - in_vain_at >= TRY_AGAIN_AFTER
    for replica in replicas if is_due else ():
        if all(step.is_detached for step in journal()):  # otherwise rows could return twice
            unknown += replica.prepare(table, journal(*replicas), attempts, now)
    if unknown:
        return unknown
    if replicas and all(step.is_detached for step in journal()):
        end_isolation(keeper, table.uuid, replicas)
        for replica in replicas:
            if steps := journal(replica):
                replica.advance(steps, table, replicas)
    return []


def end_isolation(keeper: KeeperSession, uuid: str, replicas: Sequence[PartReturn]) -> None:
    if (own := keeper.get(f"{ISOLATED}/{uuid}")) is not None:
        for replica in replicas:
            replica.run(returning.set_sends(*replica.name, stopped=False))
        first = replicas[0]
        first.run(returning.set_merge_limit(*first.name, own.data.decode()), ONLY_HERE)
        keeper.delete_tree(f"{ISOLATED}/{uuid}")
