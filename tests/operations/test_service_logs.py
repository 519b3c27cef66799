"""Searches in the logs of a service's pods."""

from collections.abc import Iterator
from datetime import timedelta
from typing import Any

import pytest

from clickhouse_byoc.contract.names import REPLICA_LABEL
from clickhouse_byoc.operations.pod_logs import LogLine, LogQuery, merge_streams
from clickhouse_byoc.operations.services.logs import ServiceLogs
from clickhouse_byoc.operations.services.view import service_view

VIEW = service_view(
    {
        "metadata": {"name": "primary", "namespace": "clickhouse"},
        "spec": {
            "warehouse": "main",
            "role": "primary",
            "replicas": 2,
            "memory": {"minGib": 8, "maxGib": 8},
        },
    }
)
LOGS = {
    "a1": ["<Information> Ready", "<Error> Too many parts", "at the end"],
    "b2": ["<Warning> too MANY", "level=warn slow"],
}
"""Replica a1 writes in even seconds, b2 in odd ones."""


class Pods:
    """The API server's side."""

    def __init__(self, store: dict[str, Any] | None = None) -> None:
        self.store = store

    def find(self, *_: Any) -> dict[str, Any] | None:
        return self.store

    def list(self, *_: Any, **__: Any) -> list[dict[str, Any]]:
        return [
            {
                "metadata": {
                    "name": rid,
                    "namespace": "clickhouse",
                    "labels": {REPLICA_LABEL: rid},
                },
                "spec": {"containers": [{"name": "clickhouse"}]},
            }
            for rid in LOGS
        ]

    def logs(self, pod: str, *_: Any, follow: bool, **asked: Any) -> Iterator[str]:
        assert (asked["container"], asked["timestamps"]) == ("clickhouse", True)
        old = [f"2026-01-02T03:04:0{2 * n + (pod == 'b2')}.000000000Z {text}"
               for n, text in enumerate(LOGS[pod])]  # fmt: skip
        yield from old
        if follow:
            yield f"2026-01-02T03:05:00.000000000Z new of {pod}"


def search(**query: Any) -> list[LogLine]:
    asked = {"since": timedelta(hours=1), "most": 100} | query
    return ServiceLogs(cluster=Pods(), view=VIEW).search(LogQuery(**asked))  # type: ignore[arg-type]


FOUND = {
    "all, in order of time": ({}, ["Ready", "too MANY", "parts", "slow", "end"]),
    "ignoring case": ({"text": "Too many"}, ["too MANY", "parts"]),
    "of one replica": ({"replica": "b2"}, ["too MANY", "slow"]),
    "of some levels": ({"levels": ("warning",)}, ["too MANY", "slow"]),
    "the newest": ({"most": 2}, ["slow", "end"]),
    "none": ({"most": 0}, []),
}


@pytest.mark.parametrize(("query", "endings"), FOUND.values(), ids=FOUND.keys())
def test_a_search_finds(query: dict[str, Any], endings: list[str]) -> None:
    found = search(**query)
    assert len(found) == len(endings)
    assert all(line.text.endswith(end) for line, end in zip(found, endings, strict=True)), found


def test_a_log_store_that_fails_is_reported_and_the_pods_answer() -> None:
    spec = {"warehouse": "loghouse", "role": "primary", "replicas": 2,
            "memory": {"minGib": 8, "maxGib": 8}}  # fmt: skip
    stopped = {"metadata": {"name": "loghouse", "namespace": "clickhouse"}, "spec": spec}
    logs = ServiceLogs(cluster=Pods(stopped), view=VIEW)  # type: ignore[arg-type]
    notices: list[str] = []
    assert len(logs.search(LogQuery(since=timedelta(hours=1), most=9), notices.append)) == 5
    assert "loghouse has no ready replica" in notices[0]


def test_lines_have_the_level_that_they_name() -> None:
    assert [line.level for line in search()] == ["info", "warning", "error", "warning", ""]


def test_following_repeats_no_line() -> None:
    logs = ServiceLogs(cluster=Pods(), view=VIEW)  # type: ignore[arg-type]
    query = LogQuery(since=timedelta(hours=1), most=1)
    new = [line.text for line in logs.follow(query, logs.search(query))]
    assert sorted(new) == ["new of a1", "new of b2"]


def test_lines_of_several_logs_come_as_they_are_written() -> None:
    assert sorted(merge_streams([iter(["a 1", "a 2"]), iter(["b 1"])])) == ["a 1", "a 2", "b 1"]
