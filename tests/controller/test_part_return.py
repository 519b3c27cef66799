"""The end of a part's return, on a replica whose queue still names the part."""

from __future__ import annotations

from unittest.mock import Mock

import pytest

from clickhouse_byoc.contract.loss import TableLoss
from clickhouse_byoc.controller.health.part_return import PartReturn
from clickhouse_byoc.warehouses.loss import returning
from clickhouse_byoc.warehouses.loss.record import TableReport

STEP = returning.Return(
    uuid="u",
    rid="a",
    part="all_54_54_0",
    folder="broken_all_54_54_0",
    after_entry="",
    entry="source replica: a\nblock_id: \nattach\nall_95_95_0\n",
    is_detached=True,
    is_announced=True,
)


@pytest.mark.parametrize(("active", "ends"), [("all_0_53_9", False), ("all_0_60_10", True)])
def test_a_return_ends_when_a_merged_part_has_its_rows(active: str, *, ends: bool) -> None:
    answers = {
        returning.read_queue("shop", "sales"): [{"type": "GET_PART", "name": STEP.part}],
        returning.read_detached("shop", "sales"): [{"name": "all_95_95_0"}],
        returning.read_parts("shop", "sales"): [{"name": active}],
    }
    sql, keeper = Mock(rows=lambda _login, _address, statement: answers[statement]), Mock()
    report = TableReport(database="shop", table="sales")
    replica = PartReturn(sql=sql, keeper=keeper, login=Mock(), rid="a", address="", report=report)
    replica.advance([STEP], TableLoss(uuid="u", name="shop.sales"), [replica])
    assert (keeper.delete_tree.called, sql.run.called) == (ends, ends)
