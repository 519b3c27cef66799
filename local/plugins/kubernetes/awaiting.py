"""Waiting until an object is ready, or gone, with progress and a reason when it takes too long."""

from __future__ import annotations

import time
from collections.abc import Iterator
from datetime import timedelta

from clickhouse_byoc.local.plugins.kubernetes.annotations import (
    SKIP_AWAIT,
    WAIT_FOR,
    annotations_of,
    is_set,
    timeout_of,
)
from clickhouse_byoc.local.plugins.kubernetes.client import ApiError
from clickhouse_byoc.local.plugins.kubernetes.cluster import Cluster
from clickhouse_byoc.local.plugins.kubernetes.discovery import ObjectKind
from clickhouse_byoc.local.plugins.kubernetes.identity import ObjectName
from clickhouse_byoc.local.plugins.kubernetes.readiness import (
    DEFAULT_TIMEOUT,
    READINESS_CHECKS,
    Readiness,
    ReadinessCheck,
    wait_for,
)
from clickhouse_byoc.local.plugins.kubernetes.stuck_pods import why_stuck
from clickhouse_byoc.local.plugins.provider import Call, PluginError, Props

MIN_POLL_INTERVAL = timedelta(milliseconds=50)
MAX_POLL_INTERVAL = timedelta(seconds=1)
EXPLAIN_INTERVAL = timedelta(seconds=5)
DELETE_TIMEOUT = timedelta(minutes=10)


def readiness_check_for(kind: ObjectKind, object_: Props) -> ReadinessCheck | None:
    """What to wait for, None for nothing."""
    if is_set(object_, SKIP_AWAIT):
        return None
    rule = wait_for(str(annotations_of(object_).get(WAIT_FOR, "")))
    return ReadinessCheck(rule=rule, within=DEFAULT_TIMEOUT) if rule else READINESS_CHECKS.get(kind)


def wait_until_ready(call: Call, cluster: Cluster, kind: ObjectKind, object_: Props) -> Props:
    """The object when it is ready, or as it is where nothing is to be waited for."""
    awaited = readiness_check_for(kind, object_)
    if awaited is None or _binds_later(cluster, kind, object_):
        return object_
    within = call.timeout or timeout_of(object_) or awaited.within
    name = ObjectName.of_object(object_)
    what = f"{kind.kind} {name}"
    told = _Progress(call)
    for elapsed in polls(call):
        found = cluster.find(kind, name)
        if found is None:
            raise PluginError(f"{what} was deleted while it was waited for")
        readiness = awaited.rule(found)
        if readiness.ready:
            return found
        late = elapsed >= within
        if readiness.failed or late or told.explanation_due(elapsed):
            why = why_stuck(cluster.client, found) if awaited.owns_pods else ""
            if readiness.failed or late:
                raise PluginError(_failure(what, readiness, within, why))
            told.explain(readiness, why, elapsed)
        elif elapsed >= MAX_POLL_INTERVAL:
            told.report(readiness)
    raise AssertionError("looks never end")


def why_unhealthy(cluster: Cluster, kind: ObjectKind, object_: Props) -> str:
    """What keeps an awaited workload from being ready, as a refresh sees it; empty if it is.

    The official plugin judges a Deployment by its ReplicaSets, and takes a refusal to list them for
    an empty list.
    """
    awaited = READINESS_CHECKS.get(kind)
    if awaited is None or not awaited.owns_pods or is_set(object_, SKIP_AWAIT):
        return ""
    readiness = awaited.rule(object_)
    if not readiness.ready:
        return readiness.text
    if kind.kind != "Deployment":
        return ""
    namespace = object_["metadata"]["namespace"]
    try:
        found = cluster.client.get(f"/apis/apps/v1/namespaces/{namespace}/replicasets")["items"]
    except ApiError as error:
        if error.code != 403:
            raise
        found = []
    uid = object_["metadata"]["uid"]
    owners = [
        owner["uid"] for each in found for owner in each["metadata"].get("ownerReferences", [])
    ]
    return "" if uid in owners else "its ReplicaSet cannot be seen"


def wait_until_gone(
    call: Call, cluster: Cluster, kind: ObjectKind, name: ObjectName, uid: str
) -> None:
    """Wait until the object is no more, or is another one of the same name."""
    within = call.timeout or DELETE_TIMEOUT
    told = _Progress(call)
    for elapsed in polls(call):
        found = cluster.find(kind, name)
        if found is None or found["metadata"]["uid"] != uid:
            return
        left = still_there(found)
        if elapsed >= within:
            raise PluginError(
                f"{kind.kind} {name} is not gone after {format_duration(within)}: {left}"
            )
        if elapsed >= MAX_POLL_INTERVAL:
            told.show(f"waiting until it is gone: {left}")


def still_there(object_: Props) -> str:
    """What keeps an object from going."""
    conditions = (object_.get("status") or {}).get("conditions") or []
    texts = [
        condition["message"]
        for condition in conditions
        if object_["kind"] == "Namespace"
        and condition.get("status") == "True"
        and condition.get("message")
    ]
    metadata = object_["metadata"]
    finalizers = [
        *(metadata.get("finalizers") or []),
        *((object_.get("spec") or {}).get("finalizers") or []),
    ]
    if finalizers:
        texts.append(f"its finalizers are {', '.join(map(str, finalizers))}")
    return "; ".join(texts) or "it is being terminated"


def polls(call: Call) -> Iterator[timedelta]:
    """Yields the elapsed time at each poll, at growing intervals, until the user interrupts."""
    started_s = time.monotonic()
    interval = MIN_POLL_INTERVAL
    while True:
        yield timedelta(seconds=time.monotonic() - started_s)
        call.wait(interval)
        interval = min(interval * 1.5, MAX_POLL_INTERVAL)


class _Progress:
    """What the user has seen so far, so that nothing is said twice."""

    def __init__(self, call: Call) -> None:
        self._call = call
        self._text = ""
        self._explained_at = timedelta()

    def explanation_due(self, elapsed: timedelta) -> bool:
        return elapsed - self._explained_at >= EXPLAIN_INTERVAL

    def explain(self, readiness: Readiness, why: str, elapsed: timedelta) -> None:
        self._explained_at = elapsed
        first = why.partition("\n")[0]
        self.show(f"waiting: {readiness.text}: {first}" if first else f"waiting: {readiness.text}")

    def report(self, readiness: Readiness) -> None:
        if not self._text.startswith(f"waiting: {readiness.text}"):
            self.show(f"waiting: {readiness.text}")

    def show(self, text: str) -> None:
        if text != self._text:
            self._text = text
            self._call.progress(text)


def _failure(what: str, readiness: Readiness, within: timedelta, why: str) -> str:
    outcome = (
        "will not become ready"
        if readiness.failed
        else f"is not ready after {format_duration(within)}"
    )
    reasons = "".join(f"\n  {line}" for line in why.splitlines())
    return f"{what} {outcome}: {readiness.text}{reasons}"


def format_duration(time_: timedelta) -> str:
    seconds = time_.total_seconds()
    return f"{seconds / 60:g} min" if seconds >= 60 else f"{seconds:g} s"


def _binds_later(cluster: Cluster, kind: ObjectKind, object_: Props) -> bool:
    """A claim whose class binds it to its first pod stays pending until there is one."""
    if kind.kind != "PersistentVolumeClaim":
        return False
    class_name = object_["spec"].get("storageClassName")
    if not class_name:
        return False
    try:
        found = cluster.client.get(f"/apis/storage.k8s.io/v1/storageclasses/{class_name}")
    except ApiError as error:
        if error.code == 404:
            return False
        raise
    return bool(found.get("volumeBindingMode") == "WaitForFirstConsumer")
