"""Copies of large warehouses: which are admitted however long they take, and which are given up."""

from collections.abc import Callable
from dataclasses import dataclass, replace
from datetime import timedelta

import pytest

from clickhouse_byoc.contract.service_status import State
from clickhouse_byoc.scaling.copying import Contents, Progress, Work
from clickhouse_byoc.scaling.replicas import PodPhase, Probe, Trouble
from clickhouse_byoc.scaling.steps import Action, Reason, Step, WantedReplicas
from clickhouse_byoc.scaling.time_limits import Limits
from tests.scaling.simulation import World

GB, TB = 10**9, 10**12
MINUTE, HOUR = timedelta(minutes=1), timedelta(hours=1)
TICK = 5 * MINUTE
TICK_H = TICK / HOUR
OLD, NEW = (WantedReplicas(replicas=1, spec_hash=name) for name in ("old", "new"))
RID = "r001"


@dataclass(frozen=True, kw_only=True)
class Moment:
    """The warehouse and its new replica, some hours into the copy."""

    total: float = 10 * TB
    held: float = 0
    arriving: float = 0
    overdue: float = 1
    arrived: int = 0
    """Overdue parts that have arrived since the last measurement."""
    tasks: float = 0
    merged: float = 0
    tables: float = 3000


Copy = Callable[[float], Moment]


def steady(hours: float) -> Moment:
    return Moment(held=hours / 24 * 10 * TB, overdue=10_000 - 400 * hours, arrived=30)


def oldest_part_last(hours: float) -> Moment:
    return Moment(
        held=min(hours // 2, 9) * TB, arriving=hours % 2 / 2 * TB, overdue=10 - hours // 2
    )


def one_part(hours: float) -> Moment:
    return Moment(total=500 * GB, arriving=hours * 20 * GB)


def one_part_twice(hours: float) -> Moment:
    return one_part(hours if hours < 20 else hours - 20)


def inserts(copy: Copy, gb_per_hour: int) -> Copy:
    """They reach the new replica at once; now and then one is on its way."""

    def under_inserts(hours: float) -> Moment:
        added, plain = hours * gb_per_hour * GB, copy(hours)
        under_way = round(hours / TICK_H) % 3
        return replace(
            plain,
            total=plain.total + added + under_way * GB,
            held=plain.held + added,
            tasks=plain.tasks + under_way,
            merged=added,
        )

    return under_inserts


def bulk_load(hours: float) -> Moment:
    loaded = min(max(hours - 2, 0), 8) * TB
    return Moment(total=2 * TB + loaded, held=hours * 300 * GB, overdue=500 + hours, arrived=30)


def dropped_at_the_source_first(hours: float) -> Moment:
    """For a moment nothing seems to be missing."""
    return replace(steady(hours / 2), total=0 if 3 <= hours < 3.1 else 10 * TB)


def many_tables(hours: float) -> Moment:
    return Moment(total=0, overdue=0, tables=100 * hours)


def merges_left(hours: float) -> Moment:
    return Moment(held=10 * TB, overdue=0, tasks=500 - hours // 2, merged=hours % 2 * GB)


def stuck(hours: float) -> Moment:
    return Moment(held=9 * TB)


def begin_copy(world: World | None = None) -> World:
    if world is None:
        world = World(OLD)
        world.settle()
        world.wanted = NEW
    assert act(world).state is State.SCHEDULE
    world.kubelet()
    world.kubelet()
    return world


def act(world: World) -> Step:
    """Passes up to the first that waits or aborts."""
    while True:
        step = world.decide()
        world.remember(step)
        world.take(step)
        if step.action in (Action.WAIT, Action.ABORT):
            return step


def show(world: World, moment: Moment) -> None:
    rid = max(world.replicas)
    progress, overdue = world.replicas[rid].progress, int(moment.overdue)
    before = progress.last.work.overdue if progress else 0
    world.source = Contents(tables=3000, bytes=int(moment.total))
    world.copies[rid] = (
        Contents(tables=int(moment.tables), bytes=int(moment.held + moment.arriving)),
        Work(
            overdue=overdue,
            still_overdue=min(overdue, before - moment.arrived),
            fetched_bytes=int(moment.arriving),
            merged_bytes=int(moment.merged),
        ),
    )
    probe = Probe(
        joined=True,
        incomplete_databases=("shop",) if moment.tables < 3000 else (),
        queue=overdue + int(moment.tasks),
        delay=world.now - world.replicas[rid].created_at + MINUTE if overdue else timedelta(0),
    )
    world.change(rid, pod=PodPhase.READY, probe=probe)


def run(world: World, copy: Copy, hours: float, begun_h: float = 0) -> tuple[Step, float]:
    """The last step, and the hour of it."""
    for tick in range(round(begun_h / TICK_H), round(hours / TICK_H) + 1):
        show(world, copy(tick * TICK_H))
        step = act(world)
        if step.action is Action.ABORT:
            break
        world.now += TICK
    return step, tick * TICK_H


def progress_of(world: World) -> Progress:
    progress = world.replicas[RID].progress
    assert progress is not None
    return progress


ADMITTED = {
    "a steady copy of 24 hours": (steady, 24),
    "the same under inserts": (inserts(steady, 2000), 24),
    "the oldest part last": (oldest_part_last, 19.9),
    "one part of 500 GB": (inserts(one_part, 50), 24),
    "that part starts again near its end": (one_part_twice, 44),
    "a load that is faster than the copy for 8 hours": (bulk_load, 33),
    "data that was dropped at the source first": (dropped_at_the_source_first, 48),
    "thousands of tables": (many_tables, 29),
    "a backlog of long merges": (merges_left, 30),
}


@pytest.mark.parametrize(("copy", "hours"), ADMITTED.values(), ids=ADMITTED.keys())
def test_a_copy_that_moves_is_admitted(copy: Copy, hours: float) -> None:
    world = begin_copy()
    step, _ = run(world, copy, hours)
    assert (step.action, step.reason) == (Action.WAIT, Reason.SYNCING)
    world.change(RID, probe=Probe(joined=True))
    world.settle()
    assert list(world.replicas) == [RID]


STOPS, BEHIND = "has not moved for 35 minutes", "does not catch up"
GIVEN_UP = {
    "nothing arrives": (stuck, STOPS, 0.6),
    "only new inserts arrive": (inserts(stuck, 100), STOPS, 0.6),
    "a fetch hangs": (lambda hours: one_part(min(hours, 10)), STOPS, 10.6),
    "a table cannot be created": (inserts(lambda _: many_tables(7), 100), STOPS, 0.6),
    "merges shrink the source a little": (
        lambda hours: replace(stuck(hours), total=10 * TB - hours * GB / 10),
        STOPS,
        0.6,
    ),
    "a fetch fails every hour": (lambda hours: one_part(hours % 1), BEHIND, 25),
    "inserts are always faster": (
        lambda hours: replace(steady(hours / 10), total=(10 + hours) * TB, tasks=100 * hours),
        BEHIND,
        24,
    ),
}


@pytest.mark.parametrize(("copy", "says", "hour"), GIVEN_UP.values(), ids=GIVEN_UP.keys())
def test_a_copy_that_cannot_end_is_aborted(copy: Copy, says: str, hour: float) -> None:
    step, at = run(begin_copy(), copy, 48)
    assert (step.action, step.reason) == (Action.ABORT, Reason.SYNC_STUCK)
    assert says in step.message
    assert at == pytest.approx(hour, rel=0.05)


def test_the_remaining_time_allows_for_inserts() -> None:
    world = begin_copy()
    run(world, lambda h: replace(steady(h), total=10 * TB + h / 48 * 10 * TB), 6)
    progress = progress_of(world)
    assert progress.bytes_per_s == pytest.approx(10 * TB / 86400)
    assert progress.remaining / HOUR == pytest.approx(42)


def test_a_drop_is_no_speed() -> None:
    world = begin_copy()
    run(world, lambda h: replace(steady(h), total=10 * TB if h < 6 else 5 * TB), 6)
    assert progress_of(world).remaining / HOUR == pytest.approx(6)


@pytest.mark.parametrize(
    ("pod", "reason", "minutes"),
    [
        (PodPhase.READY, Reason.NOT_READY, 20),
        (PodPhase.STARTING, Reason.NOT_READY, 20),
        (PodPhase.PENDING, Reason.NO_CAPACITY, 15),
    ],
)
def test_a_replica_that_falls_silent_after_hours_has_time_to_come_back(
    pod: PodPhase, reason: Reason, minutes: int
) -> None:
    world = begin_copy()
    run(world, steady, 20)
    world.change(RID, pod=pod, probe=None)
    last_heard = progress_of(world).noted_at
    while (step := act(world)).action is Action.WAIT:
        world.now += TICK
    assert (step.reason, world.now - last_heard) == (reason, minutes * MINUTE)


@pytest.mark.parametrize("keeper_lost", [False, True], ids=["controller", "keeper"])
def test_an_outage_does_not_count_against_a_copy(keeper_lost: bool) -> None:
    world = begin_copy()
    run(world, one_part, 5)
    world.change(RID, probe=Probe(joined=True, keeper_lost=True, readonly_tables=1))
    for _ in range(100):
        world.now += TICK
        assert not keeper_lost or act(world).reason is Reason.KEEPER_LOST
    show(world, one_part(5))
    assert act(world).reason is Reason.SYNCING


def test_a_replica_that_waits_for_a_slower_one_is_not_stuck() -> None:
    world = World(replace(OLD, replicas=2))
    world.settle()
    world.wanted = replace(NEW, replicas=2)
    run(begin_copy(world), steady, 24)
    world.change("r002", probe=Probe(joined=True, queue=100))
    assert act(world).action is Action.WAIT


def fail(world: World, copy: Copy, trouble: Trouble | None = None) -> None:
    run(begin_copy(world), copy, 0 if trouble else 1)
    if trouble:
        world.change(max(world.replicas), pod=PodPhase.STARTING, probe=None, trouble=trouble)
    while act(world) and world.op.state is not State.FAILED:
        world.kubelet()
    world.now += HOUR


@pytest.mark.parametrize("trouble", [None, Trouble.TOO_SMALL])
def test_a_change_is_given_up_after_three_lost_copies(trouble: Trouble | None) -> None:
    world = World(OLD)
    world.settle()
    world.wanted = NEW
    for _ in range(Limits().costly_tries):
        fail(world, stuck, trouble)
    world.now += timedelta(days=365)
    step = act(world)
    assert (step.state, list(world.replicas), world.op.retry_at) == (State.FAILED, ["r000"], None)
    assert "given up after 3 attempts" in step.message
    world.wanted = replace(NEW, spec_hash="restarted")
    world.settle()


def test_failures_before_the_copy_are_tried_again_and_again() -> None:
    world = World(OLD)
    world.settle()
    world.wanted = NEW
    for _ in range(10):
        fail(world, lambda _: Moment(), Trouble.CRASHING)
    world.settle()
