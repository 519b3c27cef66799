"""No pass begins while another controller may act."""

from typing import Any, cast

from clickhouse_byoc.controller.kubernetes.change_mapper import WorkItem, WorkKind
from clickhouse_byoc.controller.operator import Operator
from clickhouse_byoc.controller.work_queue import MIN_RETRY_DELAY


def test_a_pass_is_put_off_until_the_lease_is_held() -> None:
    untouched: Any = None  # a pass would fail on it
    operator = Operator(untouched, may_act=lambda: False)
    assert (
        operator.reconcile(WorkItem(kind=WorkKind.WAREHOUSE, key=cast("Any", "main")), untouched)
        == MIN_RETRY_DELAY
    )
