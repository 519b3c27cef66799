from dataclasses import replace
from datetime import timedelta

import pytest

from clickhouse_byoc.scaling.database_catalog import (
    IN_TRANSIT,
    MAX_CHANGES,
    Catalog,
    Comparison,
    QueuedStatements,
)
from clickhouse_byoc.scaling.replicas import Probe, Recorded, ReplicaSeen
from tests.scaling.simulation import START

SECOND = timedelta(seconds=1)
DROPPED, RENAMED = (Catalog().with_changes((("u", name),)) for name in (None, "b"))
NEW_POD = {"pod_created_at": START + SECOND}
FOLLOWED = {"databases_recorded": Recorded(at=START, revision=1)}


def compare(had, has, catalog=None, local=(), **more) -> Comparison:
    """`had` and `has` are names by UUID."""
    replica = ReplicaSeen(
        rid="r",
        spec_hash="",
        units=1,
        created_at=START,
        pod_created_at=START,
        admitted_at=START,
        known_databases=tuple((name, uuid) for uuid, name in had.items()),
        databases_recorded=Recorded(at=START, revision=0),
        probe=Probe(
            joined=True,
            databases=tuple((name, uuid) for uuid, name in has.items()),
            local_databases=local,
        ),
    )
    return Comparison(
        replica=replace(replica, **more),
        catalog=catalog or Catalog(),
        reference={},
        default_uuid="d",
    )


A = {"u": "a"}
VANISHED = {
    "dropped": (compare(A, {}), A),
    "replaced under its name": (compare(A, {"v": "a"}), A),
    "renamed": (compare(A, {"u": "b"}), {}),
    "on a new pod": (compare(A, {}, **NEW_POD), {}),
    "recorded by an earlier release": (compare(A, {}, databases_recorded=None), {}),
    "on a replica without clients": (compare(A, {}, admitted_at=None), {}),
    "before it followed a rename": (compare({"u": "b"}, {}, RENAMED), {}),
    "after it followed a rename": (compare({"u": "b"}, {}, RENAMED, **FOLLOWED), {"u": "b"}),
    "under a name that it could not give up": (compare(A, {}, RENAMED, **FOLLOWED), {}),
    "default": (compare({"d": "default"}, {}), {}),
}


@pytest.mark.parametrize(("comparison", "expected"), VANISHED.values(), ids=VANISHED.keys())
def test_what_a_user_may_have_dropped(comparison: Comparison, expected: dict[str, str]) -> None:
    assert comparison.vanished() == expected


@pytest.mark.parametrize(("at", "expected"), [(START, A), (START - SECOND, {})])
def test_a_queued_statement_shows_what_it_had_since_the_record(at, expected) -> None:
    queued = QueuedStatements(created={"u": ("a", at)})
    assert replace(compare({}, {}), queued=queued).vanished() == expected


CHANGES = {
    "renamed here": (compare(A, {"u": "c"}), {"u": "c"}, {}),
    "renamed elsewhere": (compare(A, A, RENAMED), {}, {"u": "b"}),
    "an old rename replayed": (compare(A, {"u": "c"}, RENAMED, **NEW_POD), {}, {"u": "b"}),
    "the new name is taken": (compare(A, A, RENAMED, local=("b",)), {}, {}),
    "interrupted": (compare(A, {"u": "u" + IN_TRANSIT}, RENAMED), {}, {"u": "b"}),
    "dropped elsewhere": (compare(A, A, DROPPED), {}, {"u": None}),
    "an old creation replayed": (compare({}, A, DROPPED, **NEW_POD), {}, {"u": None}),
    "created again with its UUID": (compare({}, A, DROPPED, **FOLLOWED), A, {}),
    "default renamed": (compare({"d": "default"}, {"d": "x"}), {}, {"d": "default"}),
}


@pytest.mark.parametrize(("comparison", "made", "due"), CHANGES.values(), ids=CHANGES.keys())
def test_who_follows_whom(comparison: Comparison, made: dict, due: dict) -> None:
    assert comparison.renamed() == made
    assert made or comparison.due() == due


def test_another_database_under_the_same_name_is_reported() -> None:
    comparison = replace(compare(A, A, local=("c",)), reference={"v": "a", "w": "b", "x": "c"})
    assert comparison.lacks() == ("b",)
    assert comparison.conflicts() == ["database a is not the same as on other replicas"]


def test_the_oldest_changes_are_forgotten() -> None:
    full = DROPPED.with_changes(tuple((str(n), None) for n in range(MAX_CHANGES)))
    assert (len(full.changes), "u" in full.changes, full.revision) == (MAX_CHANGES, False, 2)
