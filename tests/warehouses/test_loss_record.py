"""The record of parts that replicas lack, and what follows from it."""

from dataclasses import replace
from datetime import UTC, datetime

import pytest

from clickhouse_byoc.contract.loss import Loss, LostPart
from clickhouse_byoc.warehouses.loss.blocking import tables_without_copies, with_views
from clickhouse_byoc.warehouses.loss.record import (
    TableReport,
    acknowledged,
    with_doubtful_part,
    with_reports,
)
from clickhouse_byoc.warehouses.loss.returning import Return, copies_to_return, may_announce

NOW, PART, OTHER = datetime(2026, 1, 5, tzinfo=UTC), "all_1_1_0", "all_2_2_0"
WHOLE = TableReport(database="shop", table="sales")
WAITING = replace(WHOLE, missing=[PART])
BROKEN = replace(WAITING, broken={PART: f"broken_{PART}"})


def after(loss: Loss, **reports: TableReport) -> Loss:
    return with_reports(loss, {rid: {"u": each} for rid, each in reports.items()}, "ab", NOW)


AWAITED = after(Loss(), a=BROKEN, b=WHOLE)


def test_a_part_is_awaited_while_a_running_replica_lacks_it() -> None:
    assert (AWAITED.since, AWAITED.holders, AWAITED.tables[0].awaited) == (NOW, ("a",), (PART,))
    assert after(AWAITED, b=WAITING) == AWAITED
    assert after(AWAITED, b=WHOLE) == after(AWAITED, a=WHOLE, b=WHOLE) == Loss()


def test_an_acknowledgement_releases_only_the_parts_that_it_has_named() -> None:
    released = acknowledged(AWAITED, AWAITED.id, NOW)
    assert released.tables[0].is_released and not released.id
    more = after(released, a=replace(BROKEN, missing=[PART, OTHER]))
    assert not more.tables[0].is_released and more.id


@pytest.mark.parametrize(("counted", "lost"), [(1, 0), (2, 1)])
def test_a_released_part_is_no_new_loss_when_it_is_given_up(counted: int, lost: int) -> None:
    released = acknowledged(AWAITED, AWAITED.id, NOW)
    [table] = after(released, a=replace(WHOLE, counted=counted)).tables
    assert (table.lost, table.accepted) == (lost, 0)


def test_the_acknowledgement_of_lost_parts_lets_the_awaited_ones_return() -> None:
    both = after(AWAITED, a=replace(BROKEN, counted=1))
    assert not copies_to_return(both.tables[0], BROKEN)
    [table] = acknowledged(both, both.id, NOW).tables
    assert not table.is_released and copies_to_return(table, BROKEN) == BROKEN.broken


def test_no_copy_returns_of_a_part_that_may_be_back_under_another_name() -> None:
    doubt = with_doubtful_part(AWAITED, AWAITED.tables[0], LostPart(name=PART, replica="b"), NOW)
    for loss in (doubt, acknowledged(doubt, doubt.id, NOW)):
        assert loss.tables[0].lacks_rows and not copies_to_return(loss.tables[0], BROKEN)


def test_only_a_table_without_copies_may_give_up_a_part_unasked() -> None:
    checking = {"a": {"u": replace(WHOLE, checking=True)}}
    assert tables_without_copies(Loss(), checking) == {"u"}
    assert not tables_without_copies(AWAITED, checking)


def test_the_views_that_show_the_rows_of_a_table_are_blocked_with_it() -> None:
    def view(name: str, rest: str) -> dict[str, str]:
        text = f"CREATE MATERIALIZED VIEW shop.{name} {rest} AS SELECT n FROM shop.source"
        return {"database": "shop", "table": name, "id": name, "definition": text}

    views = [
        view("first", "TO shop.sales (`n` UInt8)"),
        view("second", "TO shop.first (`n` UInt8)"),
        view("own", "(`n` UInt8) ENGINE = MergeTree ORDER BY n"),
        view("other", "TO shop.other (`n` UInt8)"),
    ]
    found = with_views([("shop", "sales"), ("shop", ".inner_id.own")], views)
    assert {name for _, name in found} == {"sales", "first", "second", ".inner_id.own", "own"}


def test_the_entry_of_an_attach_is_repeated_with_the_old_name_only_if_it_is_certain() -> None:
    def entry(replica: str, part: str) -> str:
        return f"source replica: {replica}\nblock_id: x\nattach\n{part}\npart_checksum: AB\n"

    step = Return(uuid="u", rid="a", part=PART, folder="", after_entry="")
    own, others = entry("a", "all_7_7_0"), [entry("b", "all_8_8_0"), entry("a", "9_0_0_0")]
    assert replace(step, entry=step.find_entry([*others, own])).announcement == entry("a", PART)
    assert not step.find_entry([own, entry("a", "all_9_9_0")])
    detaches = [f"block_id: \ndetach\n{part}\n" for part in ("all_7_7_0", "all_8_8_0")]
    assert [replace(step, entry=own).was_detached([each]) for each in detaches] == [True, False]


def test_a_part_is_not_announced_beside_a_drop_or_after_one() -> None:
    fetch, drop = {"type": "GET_PART", "name": PART}, {"type": "DROP_RANGE", "name": "all_0_9_99"}
    assert [may_announce(each, PART) for each in ([fetch], [fetch, drop], [])] == [1, 0, 0]
