"""Decides which pods the pass over a warehouse needs now.

A pass takes a list from every volume, then runs one sweep. Its state is in the Warehouse's status.
A replica gets references only by writing new objects or from a seed. So an object is unreferenced
for good if no list has it, no seed was open, and the set of volumes stayed the same meanwhile.
"""

import hashlib
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta

from clickhouse_byoc.collector.comparison import Rules
from clickhouse_byoc.collector.sweep import SweepOrder, sweep_name
from clickhouse_byoc.contract.storage import Pass, StorageReport, StorageStatus

INTERVAL = timedelta(hours=24)
SOON = timedelta(hours=1)
"""Delay before the first pass, and before a pass after a failure or to confirm missing objects."""
PASS_TIMEOUT = timedelta(hours=12)
MAX_LISTINGS_AT_ONCE = 4


@dataclass(frozen=True, kw_only=True)
class Volume:
    claim: str
    uid: str
    replica: str = ""
    """The replica's ID; empty for a retained volume."""
    node: str = ""
    """The node on which a pod uses the volume."""
    rest: str = ""
    """A token that is set while no server can write to the volume, and differs after one could."""


@dataclass(frozen=True, kw_only=True)
class ListOrder:
    name: str
    volume: Volume


Order = ListOrder | SweepOrder


@dataclass(frozen=True, kw_only=True)
class Outcome:
    """The result of a pod that has ended."""

    error: str = ""
    report: StorageReport | None = None


@dataclass(frozen=True, kw_only=True)
class WarehouseState:
    created_at: datetime
    volumes: tuple[Volume, ...]
    hold: str = ""
    """Why references may be in a place that no list covers, such as an open seed."""
    deletes: bool = False
    request: str = ""
    """Each new value asks for a pass."""
    outcomes: Mapping[str, Outcome] = field(default_factory=dict)
    """Outcomes by the ID of their order."""
    rules: Rules = field(default_factory=Rules)


@dataclass(frozen=True)
class Plan:
    """The status is written first. Then all pods but those of the orders are deleted."""

    status: StorageStatus
    orders: tuple[Order, ...] = ()


def order_id(order: Order) -> str:
    """The ID changes with any field of the order, so a pod with an outdated order is deleted."""
    return hashlib.sha256(repr(order).encode()).hexdigest()[:12]


def is_due(status: StorageStatus, created_at: datetime, request: str, now: datetime) -> bool:
    next_at = status.next_at or created_at + SOON
    return status.current is not None or now >= next_at or request != status.request


def plan_pass(status: StorageStatus, state: WarehouseState, now: datetime) -> Plan:
    if not is_due(status, state.created_at, state.request, now):
        return Plan(status)
    hold = state.hold or ("" if state.volumes else "the warehouse has no volumes")
    if hold:
        return Plan(replace(status, current=None, problem=hold))
    volumes = tuple(sorted(volume.uid for volume in state.volumes))
    current = status.current
    if current is None or current.volumes != volumes:
        started_at = now.replace(microsecond=0)  # as the status keeps it
        started = Pass(started_at=started_at, volumes=volumes, request=state.request)
        valid = {f"{volume.uid}-{volume.rest}" for volume in state.volumes}
        lists = tuple(name for name in status.lists if name in valid)
        return Plan(replace(status, current=started, problem="", lists=lists))
    if now - current.started_at > PASS_TIMEOUT:
        return fail(status, current, f"the pass did not end within {PASS_TIMEOUT}", now)
    if current.lists:
        return plan_sweep(status, current, state, now)
    return plan_lists(status, current, state, now)


def plan_lists(status: StorageStatus, current: Pass, state: WarehouseState, now: datetime) -> Plan:
    """A volume at rest keeps its list from pass to pass, so it is mounted once for each sleep."""
    taken, orders = [], []
    for volume in sorted(state.volumes, key=lambda each: each.uid):
        fresh = f"{volume.uid}-{sweep_name(current.started_at)}"
        order = ListOrder(
            name=f"{volume.uid}-{volume.rest}" if volume.rest else fresh, volume=volume
        )
        outcome = state.outcomes.get(order_id(order))
        if outcome and outcome.error:
            return fail(status, current, f"cannot list {volume.claim}: {outcome.error}", now)
        if outcome or order.name in status.lists:
            taken.append(order.name)
        elif fresh in status.lists:
            taken.append(fresh)
        elif volume.rest or volume.node:  # otherwise its pod must get a node first
            orders.append(order)
    if len(taken) == len(state.volumes):
        current = replace(current, lists=tuple(taken))
    status = replace(status, current=current, lists=tuple(taken))
    return Plan(status, tuple(orders[:MAX_LISTINGS_AT_ONCE]))


def plan_sweep(status: StorageStatus, current: Pass, state: WarehouseState, now: datetime) -> Plan:
    fresh = f"-{sweep_name(current.started_at)}"
    order = SweepOrder(
        resting=tuple(name for name in current.lists if not name.endswith(fresh)),
        lists=current.lists,
        replicas=tuple(sorted(each.replica for each in state.volumes if each.replica)),
        started_at=current.started_at,
        deletes=state.deletes,
        rules=state.rules,
    )
    outcome = state.outcomes.get(order_id(order))
    if outcome is None:
        return Plan(status, (order,))
    if outcome.report is None:  # a stored list may be the cause, so none is used again
        return fail(replace(status, lists=()), current, outcome.error, now)
    report = outcome.report
    status = replace(
        status, report=replace(report, sweep=None), last_sweep=report.sweep or status.last_sweep
    )
    return end_pass(status, current, now, again=report.unconfirmed_objects > 0)


def fail(status: StorageStatus, current: Pass, problem: str, now: datetime) -> Plan:
    return end_pass(replace(status, problem=problem or "no result"), current, now, again=True)


def end_pass(status: StorageStatus, current: Pass, now: datetime, *, again: bool) -> Plan:
    """An early pass is never followed by another, so there are at most two in a day."""
    early = again and not status.early
    next_at = now.replace(microsecond=0) + (SOON if early else INTERVAL)
    return Plan(
        replace(status, current=None, request=current.request, next_at=next_at, early=early)
    )
