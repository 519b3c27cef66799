"""A slow measurement of a pipe is repeated less often."""

from datetime import UTC, datetime, timedelta
from types import SimpleNamespace

import pytest

from clickhouse_byoc.controller.pipes import recent

START, INTERVAL = datetime(2027, 1, 1, tzinfo=UTC), timedelta(seconds=10)


@pytest.mark.parametrize(("took_s", "next_s"), [(0.1, 10), (19, 190)])
def test_the_pause_is_the_interval_or_ten_times_the_duration(took_s, next_s, monkeypatch):
    clock = iter([0, took_s, next_s, next_s])
    monkeypatch.setattr(recent, "time", SimpleNamespace(monotonic=lambda: next(clock)))
    listings, results = recent.Recent(), iter(["first", "second"])

    def read_at(seconds):
        now = START + timedelta(seconds=seconds)
        return listings.of("uid", 1, now, INTERVAL, lambda: next(results))

    assert [read_at(each) for each in (0, next_s - 1, next_s)] == ["first", "first", "second"]
