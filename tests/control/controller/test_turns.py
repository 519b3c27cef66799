"""No pass begins while another controller may act."""

from typing import Any, cast

from clickhouse_byoc.controller.kubernetes.watching import Item, WorkKind
from clickhouse_byoc.controller.operator import FIRST_RETRY, Operator


def test_a_pass_is_put_off_until_the_lease_is_held() -> None:
    untouched: Any = None  # a pass would fail on it
    operator = Operator(untouched, may_act=lambda: False)
    assert operator.reconcile(Item(kind=WorkKind.WAREHOUSE, key=cast("Any", "main"))) == FIRST_RETRY
