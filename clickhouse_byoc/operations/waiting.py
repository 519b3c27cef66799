"""Waits until a cluster object reaches a state, and reports its progress."""

from __future__ import annotations

import time
from collections.abc import Callable
from datetime import timedelta

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.errors import InterruptedWaitError, OperationError, UnreachableError
from clickhouse_byoc.operations.cluster import Cluster, Kind
from clickhouse_byoc.operations.durations import duration

POLL_INTERVAL_S = 0.5
SILENCE_TIMEOUT_S = 60.0
PROGRESS_TIMEOUT = timedelta(minutes=30)
"""The wait for a change of replicas if the caller sets no timeout. A copy can take days."""

Progress = Callable[[str, float], None]
"""Receives the current state as text and the seconds since the start."""


def no_progress(state: str, spent_s: float) -> None:
    """Ignores the progress, for callers that do not show it."""


def wait_until[View](
    cluster: Cluster,
    kind: Kind,
    name: str,
    namespace: str,
    *,
    read: Callable[[Document], View],
    describe: Callable[[View], str],
    reached: Callable[[View | None], bool],
    timeout: timedelta,
    progress: Progress = no_progress,
    advances: Callable[[View], object] | None = None,
) -> View | None:
    """Returns the object when `reached` is true, or None if it no longer exists.

    The timeout starts again whenever `advances` returns something new that is not empty.
    """
    started_s = time.monotonic()
    state = ""
    last: object = None
    advanced_s = 0.0
    try:
        while True:
            document = poll_object(cluster, kind, name, namespace)
            view = read(document) if document else None
            spent_s = time.monotonic() - started_s
            state = describe(view) if view else "deleted"
            progress(state, spent_s)
            if reached(view):
                return view
            mark = advances(view) if advances and view else None
            if mark and mark != last:
                last, advanced_s = mark, spent_s
            if spent_s - advanced_s > timeout.total_seconds():
                raise still_waiting(kind, name, state, f"not done after {duration(spent_s)}")
            time.sleep(POLL_INTERVAL_S)
    except KeyboardInterrupt:
        raise still_waiting(kind, name, state, "no longer waiting") from None


def poll_object(cluster: Cluster, kind: Kind, name: str, namespace: str) -> Document | None:
    """Tolerates short outages of the API server."""
    silent_since_s = time.monotonic()
    while True:
        try:
            return cluster.find(kind, name, namespace)
        except UnreachableError:  # it asks again until the time is up
            if time.monotonic() - silent_since_s > SILENCE_TIMEOUT_S:
                raise
            time.sleep(POLL_INTERVAL_S)


def still_waiting(kind: Kind, name: str, state: str, why: str) -> InterruptedWaitError:
    return InterruptedWaitError(
        f"{name}: {why}; last state: {state}.",
        f"The change continues in the cluster: `byoc {kind.shown_by} {name}`.",
    )


def require_existing[View](view: View | None, kind: Kind, name: str) -> View:
    if view is None:
        raise OperationError(f"{kind.name} {name} was deleted while the change was in progress.")
    return view
