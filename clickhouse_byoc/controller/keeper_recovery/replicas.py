"""Registers all databases and tables of a warehouse in an empty Keeper, a few at a time."""

import time
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import asdict, dataclass
from datetime import timedelta
from typing import Any

from clickhouse_byoc.controller.clickhouse.sql_client import Row, Sql, SqlError
from clickhouse_byoc.controller.cluster import Login, Peer
from clickhouse_byoc.controller.keeper_recovery.databases import (
    recover_databases,
    recreate_keeper_maps,
)
from clickhouse_byoc.controller.keeper_recovery.table_steps import TableRecovery
from clickhouse_byoc.controller.keeper_recovery.table_survey import (
    Replicas,
    find_tables,
    plan_table,
)
from clickhouse_byoc.controller.keeper_recovery.workspace import Workspace
from clickhouse_byoc.warehouses.keeper import recovery_statements as sql
from clickhouse_byoc.warehouses.keeper.part_plan import PartPlan, Piece
from clickhouse_byoc.warehouses.server.statements import drop_database

SYNTAX_ERROR = 62
MAX_ATTEMPTS = 3
MAX_PASS_DURATION = timedelta(seconds=10)
"""No further table is begun after this time, so that the progress is reported."""


@dataclass(frozen=True, kw_only=True)
class ReplicaRecovery:
    sql: Sql

    def prepare_stop(self, login: Login, peer: Peer) -> list[str]:
        """Returns the mutations that are lost, which only a server that still runs knows."""
        rows = self.unfinished_mutations(login, peer)
        with suppress(SqlError):  # the server then takes longer to stop
            self.sql.run(login, peer.address, sql.END_INSERTS)
        if rows is None:
            return [
                f"the unfinished mutations of replica {peer.rid} are unknown, because it did not"
                " list them; check recently altered tables, and repeat their mutations"
            ]
        return [
            f"{row['name']}: mutations {', '.join(row['ids'])} ({', '.join(row['kinds'])}) were"
            " unfinished and are lost; check the table and repeat them"
            for row in rows
        ]

    def unfinished_mutations(self, login: Login, peer: Peer) -> list[Row] | None:
        """Returns None if they are unknown."""
        for _ in range(MAX_ATTEMPTS):
            with suppress(SqlError):  # it is asked again
                return self.sql.rows(login, peer.address, sql.UNFINISHED_MUTATIONS)
        return None

    def advance(self, work: Workspace) -> str:
        """Returns what remains to be done; empty if nothing does."""
        for peer in work.peers:
            stop_views_and_queues(work, peer)
        if not work.load("databases"):
            recover_databases(work)
            work.store("databases", "done", None)
        if remaining := recover_tables(work):
            return remaining
        recreate_keeper_maps(work)
        for peer in work.peers:
            work.run(peer, drop_database(work.scratch))
        return ""

    def notes(self, work: Workspace) -> list[str]:
        return sorted(work.load("notes"))


def stop_views_and_queues(work: Workspace, peer: Peer) -> None:
    """Views would refresh from incomplete tables. New rows would count as older than the recovered
    ones, but older servers cannot stop queues."""
    try:
        work.run(peer, "SYSTEM STOP ALL BACKGROUND")
    except SqlError as error:
        if not str(error).partition("Code: ")[2].startswith(f"{SYNTAX_ERROR}."):
            raise
        work.run(peer, "SYSTEM STOP VIEWS")


def recover_tables(work: Workspace) -> str:
    """A table that has to wait does not hold up the others."""
    until_s = time.monotonic() + MAX_PASS_DURATION.total_seconds()
    tables, leaders, finished = find_tables(work), work.load("leaders"), work.load("finished")
    plans, steps = work.load("plans"), work.load("steps")
    problem, begun = "", work.load("begun")
    for path in sorted(tables.keys() - finished.keys(), key=lambda path: begun.get(path, 0)):
        if time.monotonic() > until_s:
            break
        work.store("begun", path, begun.get(path, 0) + 1)
        try:
            plan = (
                plan_from(plans[path]) if path in plans else new_plan(work, path, tables, leaders)
            )
            if plan is not None:
                recovery = TableRecovery(work=work, path=path, replicas=tables[path], plan=plan)
                take_steps(recovery, steps.get(path, 0))
        except SqlError as error:
            problem = problem or f"; {next(iter(tables[path].values()))}: {error}"
            continue
        work.store("finished", path, None)
        finished[path] = None
    done = len(tables.keys() & finished.keys())
    return "" if done == len(tables) else f"{done} of {len(tables)} tables{problem}"


def new_plan(
    work: Workspace, path: str, tables: Mapping[str, Replicas], leaders: Mapping[str, str]
) -> PartPlan | None:
    """The plan is stored before any part is moved."""
    name, plan = next(iter(tables[path].values())), plan_table(work, tables[path], leaders)
    if plan is None:
        work.note(f"{name}: it stays read-only, because no replica that writes has it")
        return None
    for note in plan.notes:
        work.note(f"{name}: {note}")
    work.store("plans", path, asdict(plan))
    return plan


def plan_from(stored: dict[str, Any]) -> PartPlan:
    return PartPlan(**dict[str, Any](stored, pieces=[Piece(**piece) for piece in stored["pieces"]]))


def take_steps(recovery: TableRecovery, taken: int) -> None:
    for number, step in enumerate(recovery.steps()[taken:], taken + 1):
        step()
        recovery.work.store("steps", recovery.path, number)
