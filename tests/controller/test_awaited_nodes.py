import threading
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta

import pytest

from clickhouse_byoc.controller.kubernetes.awaited_nodes import QUERY_INTERVAL, AwaitedNodes
from clickhouse_byoc.controller.kubernetes.client import KubeError

PENDING = {
    "metadata": {"name": "a-0", "creationTimestamp": "2026-01-01T00:00:00Z"},
    "status": {"conditions": [{"type": "PodScheduled", "status": "False"}]},
}


class FakeEvents:
    """Answers only while `responsive` is set."""

    def __init__(self):
        self.now = datetime(2026, 1, 1, 1, tzinfo=UTC)
        self.names, self.error, self.queries = {"a-0"}, None, 0
        self.asked, self.responsive = threading.Event(), threading.Event()
        self.responsive.set()
        self.nodes = AwaitedNodes(self, lambda: self.now)

    def names_with_events(self, *_):
        self.queries += 1
        self.asked.set()
        self.responsive.wait()
        if self.error:
            raise KubeError(self.error)
        return self.names

    def awaited(self):
        return self.nodes.of("clickhouse", [PENDING])


@pytest.fixture
def events():
    return FakeEvents()


@pytest.fixture
def workers(events):
    with ThreadPoolExecutor(2) as pool:
        yield pool
        events.responsive.set()


def start_slow_query(events, workers):
    events.asked.clear()
    events.responsive.clear()
    workers.submit(events.awaited)
    assert events.asked.wait(30)


def test_passes_share_a_failed_query_and_retry_it_later(events):
    events.error = "timed out"
    for _ in range(12):
        with pytest.raises(KubeError, match="timed out"):
            events.awaited()
    assert events.queries == 1
    events.error, events.now = None, events.now + QUERY_INTERVAL
    assert events.awaited() == {"a-0"}


def test_a_pass_uses_the_last_answer_while_another_waits_for_the_next(events, workers):
    events.awaited()
    events.now += QUERY_INTERVAL
    start_slow_query(events, workers)
    assert workers.submit(events.awaited).result(10) == {"a-0"}


def test_a_pass_waits_if_the_last_answer_is_too_old_to_show_the_pod(events, workers):
    events.names = set()
    events.awaited()
    events.names, events.now = {"a-0"}, events.now + timedelta(hours=1)
    start_slow_query(events, workers)
    second = workers.submit(events.awaited)
    with pytest.raises(TimeoutError):
        second.result(0.1)
    events.responsive.set()
    assert second.result(30) == {"a-0"}
    assert events.queries == 2
