"""What a restore into a running warehouse creates, and in which rounds."""

from dataclasses import replace

import pytest

from clickhouse_byoc.contract.table_restore import TableRequest, TableRestore, parse_request
from clickhouse_byoc.sql.definition import Definition
from clickhouse_byoc.warehouses.backups import table_plan as plan

COPY = TableRequest(id="1", backup="b", database="shop", new_database="copy")
IN_PLACE = replace(COPY, new_database="shop")
OUTSIDE = "it would write to a table outside the restore"


def table(name: str, engine: str = "MergeTree ORDER BY n", default: str = "0") -> Definition:
    text = f"CREATE TABLE shop.{name} (`n` UInt8 DEFAULT {default}) ENGINE = {engine}"
    return Definition(database="shop", table=name, text=text)


def view(name: str, target: str) -> Definition:
    text = f"CREATE MATERIALIZED VIEW shop.{name} TO {target} (`n` UInt8) AS SELECT n FROM shop.t"
    return Definition(database="shop", table=name, text=text)


def dictionary(name: str, source: str) -> Definition:
    text = f"CREATE DICTIONARY shop.{name} (`n` UInt8) SOURCE(CLICKHOUSE(TABLE '{source}'))"
    return Definition(database="shop", table=name, text=text)


def planned(request, *definitions, existing=()):
    found = plan.selected(request, definitions)
    return plan.with_plan(TableRestore(request=request), found.values(), existing), found


@pytest.mark.parametrize(
    "engine",
    [
        "Distributed('default', 'other', 't')",
        "Distributed('default', '', 't')",
        "Distributed('default', concat('sh', 'op'), 't')",
        "Buffer('other', 't', 1, 1, 2, 1, 9, 1, 999)",
        "Buffer('shop', 'queue', 1, 1, 2, 1, 9, 1, 999)",
        "Alias('other', 't')",
        "Alias(other.t)",
    ],
)
def test_nothing_in_a_copy_writes_outside_it_even_through_another_table(engine: str) -> None:
    objects = table("t"), table("queue", "Kafka"), table("out", engine), view("mv", "shop.out")
    state, _ = planned(COPY, *objects)
    assert state.views == ()
    assert state.skipped[:2] == (f"mv: {OUTSIDE}", f"out: {OUTSIDE}")


def test_one_table_that_forwards_comes_back_only_under_its_own_name() -> None:
    spread = table("spread", "Distributed('default', 'shop', 't')")
    own_name = replace(IN_PLACE, table="spread", new_table="spread")
    assert planned(own_name, spread)[0].views == ("spread",)
    assert planned(replace(own_name, new_table="again"), spread)[0].views == ()


@pytest.mark.parametrize(
    ("query", "is_live"),
    [
        ("SELECT n FROM other.t JOIN shop.t USING (n)", True),
        ("SELECT (SELECT 1 FROM shop.t) AS n FROM other.t", True),
        ("SELECT n FROM (SELECT n FROM other.t)", True),
        ("SELECT n FROM shop.t JOIN other.t USING (n) WHERE n IN (SELECT n FROM other.t)", False),
    ],
)
def test_no_view_of_a_copy_takes_the_rows_of_a_live_table(query: str, is_live: bool) -> None:
    text = f"CREATE MATERIALIZED VIEW shop.mv TO shop.t (`n` UInt8) AS {query}"
    objects = table("t"), Definition(database="shop", table="mv", text=text)
    skipped = ("mv: it would take new rows of other.t, outside the restore",)
    assert planned(COPY, *objects)[0].skipped == skipped * is_live
    assert planned(IN_PLACE, *objects)[0].skipped == ()


def test_only_the_notes_about_the_requested_objects_are_repeated() -> None:
    notes = ["detached parts of shop.t", "detached table shop.t2", "detached table myshop.t"]
    assert len(plan.describe_not_included(COPY, notes)) == 2
    assert plan.describe_not_included(replace(COPY, table="t"), notes) == [
        "the backup does not include detached parts of shop.t"
    ]


def rounds(state: TableRestore, found) -> list[list[str]]:
    result = []
    while set(found) - set(state.finished):
        state = plan.with_round(state, found)
        result.append([*state.in_round(state.tables), *state.in_round(state.views)])
        assert result[-1], "every round makes progress"
        state = replace(state, finished=(*state.finished, *result[-1]))
    return result


def test_a_table_waits_for_its_dictionary_and_its_view_waits_for_it() -> None:
    uses = table("t", default="dictGet('shop.d', 'n', 1)")
    objects = uses, dictionary("d", "z"), table("z"), view("mv", "shop.z"), table("a")
    assert rounds(*planned(COPY, *objects)) == [["a", "z", "d"], ["t", "mv"]]


def test_in_a_cycle_the_dictionary_comes_first() -> None:
    objects = table("a", default="dictGet('shop.d', 'n', 1)"), dictionary("d", "a")
    assert rounds(*planned(COPY, *objects)) == [["d"], ["a"]]


def test_a_batch_limits_the_tables_of_a_round() -> None:
    state, found = planned(COPY, table("a"), table("b"), table("c"), dictionary("d", "c"))
    assert rounds(replace(state, batch=2), found) == [["a", "b"], ["c", "d"]]


def test_the_options_survive_in_the_request_and_are_left_out_when_unset() -> None:
    assert parse_request(replace(COPY, without_ttl=True).as_text()).without_ttl is True
    assert parse_request(COPY.as_text()) == COPY
    assert "ttl" not in COPY.as_text()
