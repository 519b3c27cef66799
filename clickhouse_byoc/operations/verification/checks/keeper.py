"""Keeper grows to three members, and replaces one whose volume is deleted."""

# ruff: noqa: S608 - statements consist of constants

from __future__ import annotations

from dataclasses import dataclass
from datetime import timedelta

from clickhouse_byoc.contract.keeper_ensemble import Standing
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.operations.verification.checks.check import Check
from clickhouse_byoc.operations.verification.ownership import first_keeper_member
from clickhouse_byoc.operations.verification.plan import KEEPER_MEMBERS
from clickhouse_byoc.operations.verification.results import Verdict, failed, ok
from clickhouse_byoc.operations.verification.scratch import Answer, Scratch
from clickhouse_byoc.operations.warehouses.view import WarehouseView
from clickhouse_byoc.operations.warehouses.warehouses import describe_members

TABLE = "keeper_sample"
RECONNECT_TIMEOUT = timedelta(minutes=2)
"""Tables are read-only until their replica has a session with another member."""
REMEDY = (
    "The workload pool needs room for two more Keeper members, which must reach each other:"
    " docs/keeper.md. `--report FILE` saves their events and logs."
)


@dataclass(frozen=True, kw_only=True)
class MemberReplacement:
    rows: Answer
    """The rows on the second replica. The first wrote one before the loss and one after it."""


def observe_replacement(scratch: Scratch) -> MemberReplacement:
    """The first member is deleted, because it usually leads and has the replicas' sessions."""

    def look() -> WarehouseView:
        return scratch.warehouses.get(scratch.name)

    scratch.wait_until_running()
    writer, _ = scratch.two_replicas()
    scratch.ask_replica(writer, f"CREATE TABLE {TABLE} (id UInt8) ORDER BY id").require()
    scratch.ask_replica(writer, f"INSERT INTO {TABLE} SELECT 1").require()
    scratch.warehouses.scale_keeper(scratch.name, KEEPER_MEMBERS)
    before = scratch.poller.until(look, has_all_members, describe_ensemble)
    for kind, name in first_keeper_member(scratch.name):
        scratch.cluster.delete(kind, name, NAMESPACE)
    scratch.poller.until(look, lambda view: has_rejoined(view, before), describe_ensemble)
    rows = scratch.poller.settle(
        lambda: replicate_row(scratch), lambda answer: not answer.code, RECONNECT_TIMEOUT
    )
    return MemberReplacement(rows=rows)


def has_all_members(view: WarehouseView) -> bool:
    voting = [each for each in view.members if each.state == Standing.MEMBER and each.ready]
    return view.phase == "Ready" and len(voting) == KEEPER_MEMBERS


def has_rejoined(view: WarehouseView, before: WarehouseView) -> bool:
    """A member that only restarts keeps the time at which it joined."""
    return has_all_members(view) and view.members[0].since != before.members[0].since


def describe_ensemble(view: WarehouseView) -> str:
    """Until a lost member is being removed, only the condition Ready says what is missing."""
    waits = [each.message for each in view.conditions if each.type == "Ready" and each.message]
    return ", ".join([describe_members(view), *([] if view.keeper_change else waits)])


def replicate_row(scratch: Scratch) -> Answer:
    """Returns the first error, or else the distinct rows. Can be repeated."""
    writer, reader = scratch.two_replicas()
    for replica, statement in (
        (writer, f"INSERT INTO {TABLE} SELECT 2"),
        (reader, f"SYSTEM SYNC REPLICA {TABLE}"),
    ):
        if (answer := scratch.ask_replica(replica, statement)).code:
            return answer
    return scratch.ask_replica(reader, f"SELECT DISTINCT id FROM {TABLE} ORDER BY id")


def judge_replacement(seen: MemberReplacement) -> Verdict:
    if seen.rows.code:
        return failed(f"The member was replaced, but replication fails: {seen.rows.error}", REMEDY)
    if seen.rows.text.split() != ["1", "2"]:
        return failed("The member was replaced, but a replica lacks rows.", REMEDY)
    return ok("Keeper grew to three members, and replaced one whose volume was deleted.")


KEEPER_MEMBER = Check(
    name="keeper-member",
    observe=observe_replacement,
    judge=judge_replacement,
    remedy=REMEDY,
    rights=(
        (NAMESPACE, "", "persistentvolumeclaims", ("delete",)),
        (NAMESPACE, "", "pods", ("delete",)),
    ),
)
