"""A row that the sort drops is an object that a sweep deletes."""

from itertools import product
from random import Random

import pytest

from clickhouse_byoc.collector import sorted_rows


@pytest.mark.parametrize(("in_memory", "per_block"), [*product((1, 7, 500), (1, 3, 256))])
def test_every_key_comes_once_and_in_order(
    in_memory: int, per_block: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(sorted_rows, "MAX_ROWS_IN_MEMORY", in_memory)
    monkeypatch.setattr(sorted_rows, "ROWS_PER_BLOCK", per_block)
    for count, different in product((0, 1, 7, 100), (1, 20, 1000)):
        rows = [(str(key), "1") for key in Random(count).choices(range(different), k=count)]
        assert list(sorted_rows.sort_rows(rows)) == sorted(set(rows))
