"""Find the pods for which a node autoscaler is adding a node."""

import threading
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.timestamps import parse_timestamp
from clickhouse_byoc.controller.kubernetes.client import KubeClient, KubeError
from clickhouse_byoc.controller.kubernetes.replica_documents import waits_for_node

SCALE_UP = ("Nominated", "TriggeredScaleUp")
"""Pod events from Karpenter, and from the cluster autoscaler of any cloud."""

MIN_PENDING_AGE = timedelta(minutes=2)
"""This is far below the time limit that a new node extends, so earlier checks are not needed."""

QUERY_INTERVAL = timedelta(seconds=15)
"""The API server reads all events of the namespace for a response, so passes share it."""

MAX_RESULT_AGE = timedelta(minutes=2)
"""Passes use the last answer for this long instead of waiting for another pass's slow query."""


@dataclass(frozen=True, kw_only=True)
class QueryResult:
    at: datetime
    names: frozenset[str] = frozenset()
    error: str | None = None
    """Why the query failed. Without this, each worker in turn would wait for the same timeout."""

    def pods(self) -> frozenset[str]:
        if self.error is not None:
            raise KubeError(self.error)
        return self.names


class AwaitedNodes:
    def __init__(self, kube: KubeClient, clock: Callable[[], datetime]) -> None:
        self.kube = kube
        self.clock = clock
        self.lock = threading.Lock()
        self.answers: dict[str, QueryResult] = {}
        """The last answer for each namespace."""

    def of(self, namespace: str, pods: Sequence[ReadOnlyDocument]) -> frozenset[str]:
        """Returns the names of the pods for which a node is being added. Queries nothing unless one
        of them has been pending for long."""
        long_ago = self.clock() - MIN_PENDING_AGE
        waiting = frozenset(
            pod["metadata"]["name"]
            for pod in pods
            if waits_for_node(pod)
            and parse_timestamp(pod["metadata"]["creationTimestamp"]) <= long_ago
        )
        return waiting & self.pods_awaiting_nodes(namespace) if waiting else waiting

    def pods_awaiting_nodes(self, namespace: str) -> frozenset[str]:
        last = self.recent_result(namespace, MAX_RESULT_AGE)
        if last is not None and self.lock.locked():
            return last.pods()
        with self.lock:
            answer = self.recent_result(namespace, QUERY_INTERVAL) or self.query(namespace)
            self.answers[namespace] = answer
        return answer.pods()

    def recent_result(self, namespace: str, age: timedelta) -> QueryResult | None:
        last = self.answers.get(namespace)
        return last if last is not None and self.clock() - last.at < age else None

    def query(self, namespace: str) -> QueryResult:
        try:
            names = frozenset(self.kube.names_with_events("Pod", namespace, SCALE_UP))
        except KubeError as error:
            return QueryResult(at=self.clock(), error=str(error))
        return QueryResult(at=self.clock(), names=names)
