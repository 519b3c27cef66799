"""Searches the logs of a service: in the log store if there is one, otherwise in its pods."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.contract.names import LOG_STORE
from clickhouse_byoc.errors import OperationError
from clickhouse_byoc.operations.cluster import Cluster
from clickhouse_byoc.operations.log_store import find_log_store, stored_lines
from clickhouse_byoc.operations.pod_logs import LogLine, LogQuery, kept_lines, new_lines, pods_of
from clickhouse_byoc.operations.services.view import ServiceView

Notice = Callable[[str], None]
"""Receives the reason why lines may be missing."""


def no_notice(text: str) -> None:
    """Ignores the notice, for callers that do not show it."""


@dataclass(frozen=True, kw_only=True)
class ServiceLogs:
    cluster: Cluster
    view: ServiceView

    def search(self, query: LogQuery, notice: Notice = no_notice) -> list[LogLine]:
        """Returns all replicas' lines by time. Only the log store has those of deleted ones."""
        store = self.store()
        if store is not None:
            try:
                return stored_lines(self.cluster, store, self.view, query)
            except OperationError as error:
                notice(
                    f"The log store is unavailable, so only existing replicas are searched. {error}"
                )
        return kept_lines(self.cluster, self.pods(query), query)

    def follow(self, query: LogQuery, known: Sequence[LogLine]) -> Iterator[LogLine]:
        """Lines that arrive after the known ones, directly from the pods."""
        return new_lines(self.cluster, self.pods(query), query, known)

    def store(self) -> ServiceView | None:
        """Returns None if logs are not collected. The log store's own logs never are."""
        if self.view.warehouse == LOG_STORE:
            return None
        return find_log_store(self.cluster, self.view.namespace)

    def pods(self, query: LogQuery) -> dict[str, Document]:
        pods = pods_of(self.cluster, self.view)
        return {rid: pod for rid, pod in pods.items() if query.replica in (None, rid)}
