"""Decides whether a history of operations could have happened without a lost or hidden row."""

from __future__ import annotations

import math
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum


class Action(StrEnum):
    INSERT = "insert"
    DELETE = "delete"
    READ = "read"


class Result(StrEnum):
    ACKNOWLEDGED = "acknowledged"
    FAILED = "failed"
    """It has had no effect."""
    UNKNOWN = "unknown"
    """It may take effect once, at any time after its start."""


class Kind(StrEnum):
    LOST = "lost"
    DOUBLED = "doubled"
    RETURNED = "returned"
    UNEXPECTED = "unexpected"
    """No insert that may have succeeded has the row."""
    DIVERGED = "diverged"
    """Replicas disagree at the end about a row that may exist or not."""


@dataclass(frozen=True, kw_only=True)
class Operation:
    client: str
    action: Action
    rows: tuple[int, ...]
    """The numbers that it writes or has read. Each belongs to one client, which reads its own."""
    result: Result
    start_s: float
    end_s: float
    detail: str = ""
    """The error, or the replica that answered a read."""

    def __str__(self) -> str:
        detail = f" ({self.detail})" if self.detail else ""
        return f"{self.action} {self.start_s:.1f}-{self.end_s:.1f} s {self.result}{detail}"


@dataclass(frozen=True, kw_only=True)
class History:
    operations: Sequence[Operation]
    final_rows: Mapping[str, Sequence[int] | None]
    """What each replica has at the end. None if it cannot be read."""
    faults_end_s: float
    settled_s: float | None
    """When the service ran with all its replicas again, and no change was under way."""
    recovery_s: float
    """The time after each of these moments in which each client must succeed with each action."""
    refusals_s: Sequence[float] = ()
    """When the bucket began to refuse requests."""


Writes = Mapping[int, Sequence[Operation]]
"""By row, without those that failed."""


@dataclass(frozen=True, kw_only=True)
class Anomaly:
    kind: Kind
    rows: frozenset[int]
    where: str
    writes: Writes

    def __str__(self) -> str:
        row = min(self.rows)
        writes = "; ".join(map(str, self.writes.get(row, ()))) or "never written"
        return f"{self.where}: {len(self.rows)} {self.kind}, such as {row}: {writes}"


@dataclass(frozen=True, kw_only=True)
class Verdict:
    counts: Counter[str]
    problems: Sequence[str]


EARLY = "short reads before a block"
COUNTS = ("acknowledged rows", "requests", "failed requests", "wrong reads", EARLY, *Kind)
BLOCKED_WITHIN_S = 10
"""The controller blocks a table only after a server has set a part aside: decision 0177."""


def check(history: History) -> Verdict:
    """Counts what happened, and describes each problem. A row counts once, on however many
    replicas it is wrong."""
    operations = history.operations
    acknowledged = [each for each in operations if each.result is Result.ACKNOWLEDGED]
    writes = writes_by_row(operations)
    found = [(op, read_anomalies(op, writes)) for op in acknowledged if op.action is Action.READ]
    reads = [each for read, each in found if not is_early(read, each, history.refusals_s)]
    final = final_anomalies(operations, history.final_rows)
    counts = Counter(
        {
            "acknowledged rows": sum(
                len(each.rows) for each in acknowledged if each.action is Action.INSERT
            ),
            "requests": len(operations),
            "failed requests": len(operations) - len(acknowledged),
            "wrong reads": sum(map(bool, reads)),
            EARLY: len(found) - len(reads),
        }
    )
    for kind in Kind:
        counts[kind] = len({row for each in final if each.kind is kind for row in each.rows})
    problems = [
        *([] if history.final_rows else ["there is no replica at the end"]),
        *(f"{name} cannot be read" for name, rows in history.final_rows.items() if rows is None),
        *liveness_problems(history),
        *map(str, final),
        *map(str, first_of_each_row(each for anomalies in reads for each in anomalies)),
    ]
    return Verdict(counts=counts, problems=problems)


def is_early(read: Operation, anomalies: Sequence[Anomaly], refusals_s: Sequence[float]) -> bool:
    """Checks whether the read only lacks rows, in the first seconds of the bucket's refusals."""
    is_short = {each.kind for each in anomalies} == {Kind.LOST}
    return is_short and any(
        read.end_s >= each and read.start_s < each + BLOCKED_WITHIN_S for each in refusals_s
    )


def writes_by_row(operations: Sequence[Operation]) -> Writes:
    writes = defaultdict(list)
    for each in operations:
        if each.action is not Action.READ and each.result is not Result.FAILED:
            for row in each.rows:
                writes[row].append(each)
    return dict(writes)


def read_anomalies(read: Operation, writes: Writes) -> list[Anomaly]:
    own = {row: each for row, each in writes.items() if each[0].client == read.client}
    return list(compare(read.rows, own, read.start_s, read.end_s, f"{read.client}, {read}"))


def final_anomalies(
    operations: Sequence[Operation], final_rows: Mapping[str, Sequence[int] | None]
) -> list[Anomaly]:
    writes = writes_by_row(operations)
    readable = {name: rows for name, rows in final_rows.items() if rows is not None}
    anomalies = [
        anomaly
        for name, rows in readable.items()
        for anomaly in compare(rows, writes, math.inf, math.inf, f"{name} at the end")
    ]
    copies = [Counter(rows) for rows in readable.values()]
    differing = {row for row in writes if len({each[row] for each in copies}) > 1}
    if rows := frozenset(differing.difference(*(each.rows for each in anomalies))):
        where = "replicas at the end"
        anomalies += [Anomaly(kind=Kind.DIVERGED, rows=rows, where=where, writes=writes)]
    return anomalies


def compare(
    seen: Sequence[int], writes: Writes, start_s: float, end_s: float, where: str
) -> Iterator[Anomaly]:
    """Yields what is wrong with the rows that were seen at some moment between the two times."""
    copies, wrong = Counter(seen), defaultdict(set)
    for row in {*copies, *writes}:
        begun = [each for each in writes.get(row, ()) if each.start_s < end_s]
        least, most = possible_copies(begun, start_s)
        if copies[row] < least:
            wrong[Kind.LOST].add(row)
        elif copies[row] > most > 0:
            wrong[Kind.DOUBLED].add(row)
        elif copies[row] > most:
            inserted = any(each.action is Action.INSERT for each in begun)
            wrong[Kind.RETURNED if inserted else Kind.UNEXPECTED].add(row)
    for kind, rows in wrong.items():
        yield Anomaly(kind=kind, rows=frozenset(rows), where=where, writes=writes)


def possible_copies(writes: Sequence[Operation], start_s: float) -> tuple[int, int]:
    """Returns the fewest and the most copies of a row that a read from that time on may see."""
    inserts = [each for each in writes if each.action is Action.INSERT]
    deletes = [each for each in writes if each.action is Action.DELETE]
    least = sum(
        is_done(insert, start_s) and all(is_done(each, insert.start_s) for each in deletes)
        for insert in inserts
    )
    most = sum(
        not any(is_done(insert, each.start_s) and is_done(each, start_s) for each in deletes)
        for insert in inserts
    )
    return least, most


def is_done(operation: Operation, at_s: float) -> bool:
    return operation.result is Result.ACKNOWLEDGED and operation.end_s <= at_s


def first_of_each_row(anomalies: Iterable[Anomaly]) -> Iterator[Anomaly]:
    """Leaves out those that only repeat earlier ones."""
    known = defaultdict(set)
    for each in anomalies:
        if new := each.rows - known[each.kind]:
            known[each.kind] |= new
            yield replace(each, rows=new)


def liveness_problems(history: History) -> Iterator[str]:
    moments = {"the faults": history.faults_end_s}
    if history.settled_s is None:
        yield "the service does not run with all its replicas"
    else:
        moments["the service settled"] = history.settled_s
    for name, moment_s in moments.items():
        for client, action in unrecovered(history.operations, moment_s, history.recovery_s):
            yield f"{client}: no {action} succeeded within {history.recovery_s:.0f} s after {name}"


def unrecovered(
    operations: Sequence[Operation], moment_s: float, recovery_s: float
) -> list[tuple[str, Action]]:
    """Returns each client and action that has not succeeded in time after that moment."""
    succeeded = {
        (each.client, each.action)
        for each in operations
        if each.start_s >= moment_s and is_done(each, moment_s + recovery_s)
    }
    wanted = {(each.client, action) for each in operations for action in Action}
    return sorted(wanted - succeeded)
