"""Which answers count as differences."""

from __future__ import annotations

from collections.abc import Mapping

import pytest

from tests.differential.client import Client
from tests.differential.comparison import Ask, differences, read_schema
from tests.differential.connection import Answer
from tests.differential.refusals import ways_out
from tests.differential.script import Address, Statement

CREATE = "CREATE TABLE t (id UInt32) ENGINE = MergeTree ORDER BY id"
REPLICATED = CREATE.replace("MergeTree", "ReplicatedMergeTree")
OK = Answer(text="")
UNREPLICATED = Answer(text="Code: 56. Only tables with a Replicated engine", failed=True)
UNKNOWN = Answer(text="Code: 60. Unknown table", failed=True)


def server(answers: Mapping[str, Answer]) -> Ask:
    return lambda sql: answers.get(sql, OK)


def with_table(engine: str) -> Ask:
    return lambda _: Answer(text=f'["table d.t", "{engine} | id"]')


CASES = {
    "equal": (Address.INGRESS, {}, {}, []),
    "the same error": (Address.INGRESS, {CREATE: UNKNOWN}, {CREATE: UNKNOWN}, []),
    "an error of the warehouse": (Address.INSIDE, {CREATE: UNKNOWN}, {}, ["another answer"]),
    "an error of one server": (Address.INSIDE, {}, {CREATE: UNKNOWN}, ["another answer"]),
    "an accepted refusal": (Address.INSIDE, {CREATE: UNREPLICATED}, {}, []),
    "at the ingress": (Address.INGRESS, {CREATE: UNREPLICATED}, {}, ["refused at this address"]),
    "the remedy is refused too": (
        Address.INSIDE,
        {CREATE: UNREPLICATED, REPLICATED: UNREPLICATED},
        {},
        ["another answer"],
    ),
}


@pytest.mark.parametrize(("address", "ours", "plain", "kinds"), CASES.values(), ids=CASES)
def test_answers(address, ours, plain, kinds) -> None:
    client = Client(name="c", warehouse=server(ours), plain=server(plain), serving=dict)
    client.send(0, Statement(address=address, client="c", sql=CREATE))
    assert [each.kind for each in client.found] == kinds


@pytest.mark.parametrize(("address", "late"), [(Address.SESSION, True), (Address.INSIDE, False)])
def test_only_the_ingress_must_change_all_replicas_at_once(address: Address, late: bool) -> None:
    ahead = with_table("MergeTree")
    replicas = {"a": ahead, "b": server({})}
    client = Client(name="c", warehouse=ahead, plain=ahead, serving=lambda: replicas)
    client.send(0, Statement(address=address, client="c", sql=CREATE))
    expected = [("b: table d.t: missing; on one server: MergeTree | id",)]
    assert [each.details for each in client.found] == expected * late


@pytest.mark.parametrize(
    ("plain", "ours", "equal"),
    [
        ("ReplacingMergeTree", "ReplicatedReplacingMergeTree", True),
        ("TinyLog", "ReplicatedMergeTree", True),
        ("ReplacingMergeTree", "ReplicatedMergeTree", False),
    ],
)
def test_engines_are_compared_without_replication(plain: str, ours: str, equal: bool) -> None:
    found = differences(read_schema(with_table(plain), "c"), read_schema(with_table(ours), "c"))
    assert (found == []) is equal


def test_rows_are_compared_after_a_statement_that_fails_on_both_sides() -> None:
    def with_rows(rows: str) -> Ask:
        def ask(sql: str) -> Answer:
            if sql.startswith("DELETE"):
                return UNKNOWN
            return Answer(text=rows) if "checksum" in sql else with_table("MergeTree")(sql)

        return ask

    ours = with_rows("1")
    client = Client(name="c", warehouse=ours, plain=with_rows("2"), serving=lambda: {"a": ours})
    client.send(0, Statement(address=Address.INSIDE, client="c", sql="DELETE FROM d.t WHERE 1"))
    assert [each.details for each in client.found] == [("a: rows of d.t: 1; on one server: 2",)]


def test_a_replica_that_does_not_answer_differs_even_from_nothing() -> None:
    assert differences({}, read_schema(lambda _: UNKNOWN, "c"))


def test_a_replacement_may_only_wait_for_what_is_detached() -> None:
    attach = "ALTER TABLE d.t ATTACH PARTITION ID '0'"
    status = (
        f"only it has detached data of d.t ({attach}, or DROP DETACHED PARTITION ID '0');"
        " detached table d.u (ATTACH TABLE d.u). `byoc sql primary --replica k3x9qa` runs them"
    )
    assert ways_out(status, ["d.t", "d.u"]) == [("k3x9qa", attach), ("k3x9qa", "ATTACH TABLE d.u")]
    assert ways_out(status, ["d.v"]) == []
