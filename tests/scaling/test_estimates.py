"""The time of new replicas, and the facts that are kept for it."""

from dataclasses import replace
from datetime import UTC, datetime, timedelta

import pytest

from clickhouse_byoc.contract.warehouse_data import DataSize, Transfer, WarehouseData
from clickhouse_byoc.scaling.estimates import (
    GIB,
    MIB,
    Method,
    estimate_new_replicas,
    with_size,
    with_transfer,
)

NOW = datetime(2026, 5, 4, 12, tzinfo=UTC)
LAKE = WarehouseData(size=DataSize(bytes=10_000 * GIB, parts=7000))
EARLIER = Transfer(size=DataSize(bytes=1000 * GIB, parts=1000), seconds=2000, ended_at=NOW)

CASES = {
    "no data takes the start": (WarehouseData(), Method.COPY, 180, False),
    "a copy counts bytes": (LAKE, Method.COPY, 180 + 51_200, False),
    "a seed counts parts": (LAKE, Method.SEED, 180 + 1000, False),
    "shared data counts parts": (LAKE, Method.SHARE, 180 + 1000, False),
    "speed of the last copy": (replace(LAKE, last_copy=EARLIER), Method.COPY, 180 + 20_000, True),
    "speed of the last seed": (replace(LAKE, last_seed=EARLIER), Method.SEED, 180 + 14_000, True),
    "a seed says nothing of a copy": (replace(LAKE, last_seed=EARLIER), Method.COPY, 51_380, False),
}


@pytest.mark.parametrize(
    ("data", "method", "seconds", "measured"), CASES.values(), ids=CASES.keys()
)
def test_estimate(data: WarehouseData, method: Method, seconds: int, measured: bool) -> None:
    found = estimate_new_replicas(data, method)
    assert (found.seconds, found.measured) == (seconds, measured)


def test_steady_inserts_and_merges_rarely_change_the_recorded_size() -> None:
    data, changes = LAKE, 0
    for minute in range(24 * 60):
        size = DataSize(bytes=LAKE.size.bytes + minute * GIB, parts=7000 + minute % 7 * 200)
        before, data = data, with_size(data, size)
        changes += data != before
        assert abs(data.size.bytes - size.bytes) <= size.bytes / 10
    assert changes == 1


def test_a_tiny_warehouse_is_not_recorded_again_for_each_insert() -> None:
    assert with_size(WarehouseData(), DataSize(bytes=60 * MIB, parts=90)) == WarehouseData()


def test_only_the_latest_transfer_of_enough_data_shows_the_speed() -> None:
    data = with_transfer(LAKE, EARLIER, Method.COPY)
    later = replace(EARLIER, seconds=5, ended_at=NOW + timedelta(days=1))
    small = replace(later, size=DataSize(bytes=9 * GIB, parts=499))
    assert with_transfer(data, later, Method.COPY).last_copy == later
    assert with_transfer(data, replace(later, ended_at=NOW), Method.COPY) == data
    assert with_transfer(data, small, Method.COPY).last_copy == EARLIER
    assert with_transfer(data, small, Method.SEED).last_seed is None
