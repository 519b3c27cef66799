"""Log lines that the pods of a service still have."""

from __future__ import annotations

import queue
import re
import threading
from collections import deque
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import timedelta
from heapq import merge

from clickhouse_byoc.contract.documents import UNKNOWN, Document
from clickhouse_byoc.contract.log_levels import NAMED_LEVEL, SHORT
from clickhouse_byoc.contract.names import REPLICA_LABEL, SERVICE_LABEL, WAREHOUSE_LABEL
from clickhouse_byoc.operations.cluster import POD, Cluster
from clickhouse_byoc.operations.services.view import ServiceView

CONTAINER_ANNOTATION = "kubectl.kubernetes.io/default-container"


@dataclass(frozen=True, kw_only=True)
class LogQuery:
    since: timedelta
    text: str = ""
    """Text that lines must contain, ignoring case."""
    replica: str | None = None
    levels: tuple[str, ...] = ()
    """If any are given, lines must have one of them."""
    most: int
    """The newest lines are kept if there are more."""


@dataclass(frozen=True, kw_only=True)
class LogLine:
    time: str
    """The time in UTC with nine decimals, so that the strings sort chronologically."""
    replica: str
    text: str

    @property
    def level(self) -> str:
        """Returns "" if the line has no level."""
        found = re.search(NAMED_LEVEL, self.text)
        level = found[1].lower() if found else ""
        return SHORT.get(level, level)


def pods_of(cluster: Cluster, view: ServiceView) -> dict[str, Document]:
    """Returns the pods by replica id."""
    labels = {SERVICE_LABEL: view.name, WAREHOUSE_LABEL: view.warehouse}
    pods = cluster.list(POD, view.namespace, labels=labels)
    return {pod["metadata"]["labels"].get(REPLICA_LABEL, UNKNOWN): pod for pod in pods}


def container_of(pod: Document) -> str:
    names = [str(each["name"]) for each in pod["spec"]["containers"]]
    return str((pod["metadata"].get("annotations") or {}).get(CONTAINER_ANNOTATION, names[0]))


def kept_lines(cluster: Cluster, pods: Mapping[str, Document], query: LogQuery) -> list[LogLine]:
    """Returns lines sorted by time. Those of deleted pods and rotated files are unavailable."""
    streams = [timed_lines(cluster, rid, pod, query) for rid, pod in pods.items()]
    found = merge(*streams, key=lambda line: line.time)
    return list(deque(found, maxlen=query.most))


def new_lines(
    cluster: Cluster,
    pods: Mapping[str, Document],
    query: LogQuery,
    known: Sequence[LogLine],
) -> Iterator[LogLine]:
    """Yields lines as they arrive, beginning after the last known one of each replica."""
    last = {line.replica: line.time for line in known}
    first = known[0].time if known else ""

    def follow(rid: str, pod: Document) -> Iterator[LogLine]:
        for line in timed_lines(cluster, rid, pod, query, follow=True):
            if line.time > last.get(rid, first):
                yield line

    return merge_streams([follow(rid, pod) for rid, pod in pods.items()])


def timed_lines(
    cluster: Cluster, rid: str, pod: Document, query: LogQuery, *, follow: bool = False
) -> Iterator[LogLine]:
    meta, wanted = pod["metadata"], query.text.lower()
    lines = cluster.logs(
        meta["name"],
        meta["namespace"],
        container=container_of(pod),
        since=query.since,
        timestamps=True,
        follow=follow,
    )
    for line in lines:
        time, _, text = line.partition(" ")
        found = LogLine(time=time, replica=rid, text=text)
        if wanted in text.lower() and (not query.levels or found.level in query.levels):
            yield found


def merge_streams[Item](streams: Sequence[Iterator[Item]]) -> Iterator[Item]:
    """Yields items as they arrive until every stream has ended."""
    items: queue.SimpleQueue[tuple[Item] | Exception | None] = queue.SimpleQueue()

    def drain(stream: Iterator[Item]) -> None:
        try:
            for item in stream:
                items.put((item,))
            items.put(None)
        except Exception as error:
            items.put(error)  # raised again in the reading thread

    for stream in streams:
        threading.Thread(target=drain, args=(stream,), daemon=True).start()
    open_streams = len(streams)
    while open_streams:
        item = items.get()
        if isinstance(item, Exception):
            raise item
        if item is None:
            open_streams -= 1
        else:
            yield item[0]
