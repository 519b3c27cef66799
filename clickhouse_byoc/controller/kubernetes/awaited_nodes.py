"""Find the pods for which a node autoscaler is adding a node."""

import threading
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.moments import moment_from
from clickhouse_byoc.controller.kubernetes.client import KubeClient, KubeError
from clickhouse_byoc.controller.kubernetes.replica_documents import waits_for_node

SCALE_UP = ("Nominated", "TriggeredScaleUp")
"""Pod events from Karpenter, and from the cluster autoscaler of any cloud."""

ASKED_ABOUT_AFTER = timedelta(minutes=2)
"""Far below the time limit that a new node extends, so earlier checks are not needed."""

QUERY_AGAIN_AFTER = timedelta(seconds=15)
"""The API server reads all events of the namespace for a response, so passes share it."""

USABLE_DURING_QUERY = timedelta(minutes=2)
"""For this long, passes use the last answer instead of waiting for a slow query of another pass."""


@dataclass(frozen=True, kw_only=True)
class Answer:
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
        self.answers: dict[str, Answer] = {}
        """The last one of each namespace."""

    def of(self, namespace: str, pods: Sequence[ReadOnlyDocument]) -> frozenset[str]:
        """Names of matching pods in `pods`. Queries nothing unless one of them has been pending for
        long."""
        long_ago = self.clock() - ASKED_ABOUT_AFTER
        waiting = frozenset(
            pod["metadata"]["name"]
            for pod in pods
            if waits_for_node(pod) and moment_from(pod["metadata"]["creationTimestamp"]) <= long_ago
        )
        return waiting & self.awaited(namespace) if waiting else waiting

    def awaited(self, namespace: str) -> frozenset[str]:
        last = self.recent(namespace, USABLE_DURING_QUERY)
        if last is not None and self.lock.locked():
            return last.pods()
        with self.lock:
            answer = self.recent(namespace, QUERY_AGAIN_AFTER) or self.query(namespace)
            self.answers[namespace] = answer
        return answer.pods()

    def recent(self, namespace: str, age: timedelta) -> Answer | None:
        last = self.answers.get(namespace)
        return last if last is not None and self.clock() - last.at < age else None

    def query(self, namespace: str) -> Answer:
        try:
            names = frozenset(self.kube.told_of("Pod", namespace, SCALE_UP))
        except KubeError as error:
            return Answer(at=self.clock(), error=str(error))
        return Answer(at=self.clock(), names=names)
