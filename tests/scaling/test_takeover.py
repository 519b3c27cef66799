"""Which parts the clients of a failed replica keep waiting for."""

import pytest

from clickhouse_byoc.scaling.placement import Takeover

CASES = {
    "a running replica has it": ("a", {"b": True}, True),
    "two failed replicas have it": ("a", {"a": False, "b": False}, True),
    "its origin is discarded, and the other is down": ("a", {"b": False}, True),
    "only its origin has it": ("a", {"a": False}, False),
    "all that had it are discarded": ("a", {}, False),
    "another service wrote it": ("x", {"x": False, "b": False}, False),
}


@pytest.mark.parametrize(("origin", "holders", "waits"), CASES.values(), ids=CASES)
def test_clients_wait_for_a_part_that_may_have_been_acknowledged(origin, holders, waits) -> None:
    takeover = Takeover(sources=("a",), own=("a", "b", "c"), overdue=True)
    assert takeover.awaits_part(origin, holders) == waits
