"""The checker finds each kind of anomaly, and accepts whatever a correct service may do."""

from __future__ import annotations

from dataclasses import replace

import pytest

from tests.history.checker import (
    EARLY,
    Action,
    History,
    Kind,
    Operation,
    Result,
    check,
    unrecovered,
)

OK, FAILED, UNKNOWN = Result.ACKNOWLEDGED, Result.FAILED, Result.UNKNOWN


def operation(
    action: Action, at_s: float, rows: tuple[int, ...] = (1,), result: Result = OK, client="a"
) -> Operation:
    """Takes one second."""
    return Operation(
        client=client, action=action, rows=rows, result=result, start_s=at_s, end_s=at_s + 1
    )


def insert(at_s: float, result: Result = OK) -> Operation:
    return operation(Action.INSERT, at_s, result=result)


def delete(at_s: float, result: Result = OK) -> Operation:
    return operation(Action.DELETE, at_s, result=result)


def read(at_s: float, *rows: int, result: Result = OK, client: str = "a") -> Operation:
    return operation(Action.READ, at_s, rows, result, client)


def history(*operations: Operation, **final_rows: list[int] | None) -> History:
    """Every client recovers, without touching a row."""
    clients = {each.client for each in operations}
    writes = (Action.INSERT, Action.DELETE)
    recovery = [operation(action, 0, (), client=each) for each in clients for action in writes]
    recovery += [read(-1, client=each) for each in clients]
    return History(
        operations=[*operations, *recovery],
        final_rows=final_rows,
        settled_s=-1,
        faults_end_s=-1,
        recovery_s=60,
    )


COPIES = {
    "an insert": ([insert(0)], [Kind.LOST, None, Kind.DOUBLED]),
    "a failed insert": ([insert(0, FAILED)], [None, Kind.UNEXPECTED, Kind.UNEXPECTED]),
    "an unknown insert": ([insert(0, UNKNOWN)], [None, None, Kind.DOUBLED]),
    "a delete": ([insert(0), delete(2)], [None, Kind.RETURNED, Kind.RETURNED]),
    "a failed delete": ([insert(0), delete(2, FAILED)], [Kind.LOST, None, Kind.DOUBLED]),
    "an unknown delete": ([insert(0), delete(2, UNKNOWN)], [None, None, Kind.DOUBLED]),
    "loaded again": ([insert(0), delete(2), insert(4)], [Kind.LOST, None, Kind.DOUBLED]),
    "maybe loaded again": ([insert(0), delete(2), insert(4, UNKNOWN)], [None, None, Kind.DOUBLED]),
    "deleted again": (
        [insert(0), delete(2), insert(4), delete(6)],
        [None, Kind.RETURNED, Kind.RETURNED],
    ),
    "an insert that may come late": ([insert(0, UNKNOWN), delete(2)], [None, None, Kind.DOUBLED]),
    "a delete that may come late": ([insert(0), delete(2, UNKNOWN), insert(4)], [None, None, None]),
}
"""The writes of a row, and what is wrong with 0, 1 and 2 copies of it afterwards."""


@pytest.mark.parametrize("copies", [0, 1, 2])
@pytest.mark.parametrize(("writes", "kinds"), COPIES.values(), ids=COPIES)
def test_copies_of_a_row_in_a_read_and_at_the_end(writes, kinds, copies: int) -> None:
    rows, kind = [1] * copies, kinds[copies]
    verdict = check(history(*writes, read(10, *rows), first=rows, second=rows))
    assert {each: verdict.counts[each] for each in Kind if verdict.counts[each]} == (
        {kind: 1} if kind else {}
    )
    assert verdict.counts["wrong reads"] == bool(kind)
    assert [f"1 {kind}" in each for each in verdict.problems] == ([True] * 3 if kind else [])


READS = {
    "misses a row that is back later": ([insert(0), read(1)], 1),
    "fails": ([insert(0), read(1, result=FAILED)], 0),
    "ends before the insert": ([read(0), insert(1)], 0),
    "has a row before its insert": ([read(0, 1), insert(1)], 1),
    "overlaps the insert": ([insert(0), read(0.5), read(0.6, 1)], 0),
    "overlaps the delete": ([insert(0), delete(2), read(2.5), read(2.6, 1), insert(4)], 0),
    "misses a row before its delete": ([insert(0), read(1), delete(2), insert(4)], 1),
    "has a deleted row before it is loaded again": (
        [insert(0), delete(1), read(2, 1), insert(3)],
        1,
    ),
    "lacks the row of another client": ([insert(0), read(2, client="b")], 0),
}


@pytest.mark.parametrize(("operations", "wrong"), READS.values(), ids=READS)
def test_a_read_that(operations, wrong: int) -> None:
    verdict = check(history(*operations, only=[1]))
    assert verdict.counts["wrong reads"] == len(verdict.problems) == wrong


def test_every_replica_must_have_the_row() -> None:
    verdict = check(history(insert(0), first=[1], second=[]))
    assert (verdict.counts[Kind.LOST], verdict.counts[Kind.DIVERGED]) == (1, 0)
    assert verdict.problems == [
        "second at the end: 1 lost, such as 1: insert 0.0-1.0 s acknowledged"
    ]


def test_replicas_must_agree_about_an_unknown_result() -> None:
    verdict = check(history(insert(0, UNKNOWN), first=[1], second=[]))
    assert verdict.counts[Kind.DIVERGED] == len(verdict.problems) == 1


def test_rows_that_nobody_could_read_at_the_end_are_not_right() -> None:
    assert check(history(insert(0), first=[1], second=None)).problems == ["second cannot be read"]
    assert check(history(insert(0))).problems == ["there is no replica at the end"]


def test_the_service_must_have_all_its_replicas_again() -> None:
    [problem] = check(replace(history(insert(0), only=[1]), settled_s=None)).problems
    assert "all its replicas" in problem


def test_each_wrong_read_counts_but_a_row_is_described_once() -> None:
    verdict = check(history(insert(0), read(2), read(3), only=[1]))
    assert (verdict.counts["wrong reads"], len(verdict.problems)) == (2, 1)


def test_counts() -> None:
    operations = [
        operation(Action.INSERT, 0, (1, 2, 3)),
        operation(Action.INSERT, 1, (4,), UNKNOWN),
        operation(Action.INSERT, 2, (5,), FAILED),
        read(3, 3, 3),
    ]
    counts = check(replace(history(only=[3]), operations=operations)).counts
    assert +counts == {
        "acknowledged rows": 3,
        "requests": 4,
        "failed requests": 2,
        "wrong reads": 1,
        Kind.LOST: 2,
    }


@pytest.mark.parametrize("action", Action)
@pytest.mark.parametrize(
    ("at_s", "result", "recovered"),
    [
        (100, OK, True),
        (159, OK, True),
        (99.5, OK, False),
        (159.5, OK, False),
        (120, UNKNOWN, False),
    ],
)
def test_each_action_must_succeed_in_time(action, at_s, result, recovered: bool) -> None:
    others = [operation(each, 110) for each in Action if each is not action]
    other_client = [operation(each, 110, client="b") for each in Action]
    operations = [*others, *other_client, operation(action, at_s, result=result)]
    assert unrecovered(operations, 100, 60) == ([] if recovered else [("a", action)])


def test_clients_must_also_succeed_after_a_resize_has_ended() -> None:
    problems = check(replace(history(insert(0), only=[1]), settled_s=50)).problems
    assert [each.endswith("after the service settled") for each in problems] == [True] * 3


def test_a_service_that_refuses_everything_does_not_pass() -> None:
    refused = [insert(0, FAILED), read(1, result=FAILED)]
    assert check(replace(history(only=[]), operations=refused)).problems == [
        f"a: no {action} succeeded within 60 s after {moment}"
        for moment in ("the faults", "the service settled")
        for action in sorted(Action)
    ]


@pytest.mark.parametrize(
    ("at_s", "rows", "early"), [(18, (), 0), (20, (), 1), (29, (), 1), (30, (), 0), (20, (1, 1), 0)]
)
def test_a_read_may_lack_rows_only_just_after_the_bucket_begins_to_refuse(
    at_s, rows, early
) -> None:
    verdict = check(replace(history(insert(0), read(at_s, *rows), first=[1]), refusals_s=[20]))
    assert (verdict.counts[EARLY], verdict.counts["wrong reads"]) == (early, 1 - early)
    assert bool(verdict.problems) != early
