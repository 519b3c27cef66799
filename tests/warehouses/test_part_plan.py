"""Which parts a table is recovered from, when its replicas differ."""

from collections.abc import Collection
from dataclasses import replace

import pytest

from clickhouse_byoc.warehouses.keeper.part_plan import Holding, absent_from, plan_parts

PATCH, NEWER_PATCH = "patch-f1-p_0_0_0_2", "patch-f1-p_1_1_0_4"


def has(names: str, **more: Collection[str]) -> Holding:
    return Holding(rows=dict.fromkeys(names.split(), 10), **more)


CASES = {
    "equal": (has("p_0_0_0 p_1_1_0"), has("p_0_0_0 p_1_1_0"), [("", "p_0_0_0 p_1_1_0")]),
    "each has its own, and the order stays": (
        has("p_0_0_0 p_2_2_0"),
        has("p_1_1_0"),
        [("", "p_0_0_0"), ("b", "p_1_1_0"), ("", "p_2_2_0")],
    ),
    "the other has merged more": (has("p_0_0_0"), has("p_0_1_1"), [("b", "p_0_1_1")]),
    "the other has mutated": (has("p_0_0_0"), has("p_0_0_0_1"), [("b", "p_0_0_0_1")]),
    "block 10 follows block 9": (has("p_10_10_0 p_9_9_0"), has(""), [("", "p_9_9_0 p_10_10_0")]),
    "an update is pending on the older part": (
        has(f"p_0_1_1 p_3_3_0 {PATCH}"),
        has(""),
        [("a", "p_0_1_1"), ("", "p_3_3_0")],
    ),
    "the update is applied": (has(f"p_0_1_1_2 {PATCH}"), has(""), [("", "p_0_1_1_2")]),
    "the update is in another partition": (has(f"q_0_0_0 {PATCH}"), has(""), [("", "q_0_0_0")]),
    "only the other has the update": (has("p_0_0_0"), has(f"p_0_0_0 {PATCH}"), [("b", "p_0_0_0")]),
    "a detached part has the same name": (
        has("p_0_0_0", detached={"p_0_0_0"}),
        has(""),
        [("a", "p_0_0_0")],
    ),
    "an empty part covers what was dropped": (Holding(rows={"p_0_0_1": 0}), has("p_0_0_0"), []),
}


@pytest.mark.parametrize(("a", "b", "expected"), CASES.values(), ids=CASES.keys())
def test_pieces(a: Holding, b: Holding, expected: list[tuple[str, str]]) -> None:
    plan = plan_parts({"a": a, "b": b}, ["a"], deleted=())
    assert [(piece.source, " ".join(piece.parts)) for piece in plan.pieces] == expected
    assert not plan.notes


def test_the_replica_with_most_rows_leads_and_copies_keep_apart() -> None:
    plan = plan_parts({"a": has("p_1_1_0 p_3_3_0"), "b": has("p_0_0_0 p_2_2_0 q_0_0_0")}, "ab", ())
    assert plan.leader == "b"
    assert [piece.position for piece in plan.pieces if piece.source] == [0, 1]


def test_only_parts_whose_rows_are_recovered_may_be_dropped() -> None:
    a = has("p_0_1_1 r_0_0_0 s_0_0_0", outdated={"p_0_0_0"}, detached={"s_0_0_0"})
    holdings = {"a": replace(a, unreadable={"r_0_0_0"}), "b": has("p_1_1_0 q_0_0_0")}
    plan = plan_parts(holdings, ["a"], deleted={"q_0_0_0"})
    assert plan.leftovers == {"a": ["p_0_0_0", "p_0_1_1"], "b": ["p_1_1_0"]}
    assert all("q_0_0_0" not in piece.parts for piece in plan.pieces)
    assert [note.split()[1] for note in plan.notes] == ["q_0_0_0", "r_0_0_0"]


def test_updates_that_no_replica_has_together_are_named_and_kept() -> None:
    holdings = {"a": has(f"p_0_0_0 {PATCH}"), "b": has(f"p_0_0_0 {NEWER_PATCH}")}
    plan = plan_parts(holdings, ["a"], deleted=())
    assert "lack a lightweight UPDATE" in plan.notes[0]
    assert plan.leftovers == {"a": [], "b": []}


def test_a_part_is_absent_if_no_block_of_it_is_there() -> None:
    assert absent_from(has("p_1_1_0"), ["p_0_2_1", "p_3_3_0", "q_1_1_0"]) == ["p_3_3_0", "q_1_1_0"]
