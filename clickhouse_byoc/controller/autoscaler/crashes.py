"""Containers that Kubernetes reports as killed by the out-of-memory killer."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from clickhouse_byoc.common.quantity import quantity
from clickhouse_byoc.contract.names import APP_LABEL, SERVICE_LABEL
from clickhouse_byoc.contract.timestamps import parse_timestamp
from clickhouse_byoc.controller.autoscaler.decision import OomKill
from clickhouse_byoc.controller.kubernetes.client import KubeClient

SERVERS = {APP_LABEL: "clickhouse-server"}


def crashes_by_service(kube: KubeClient, namespace: str) -> dict[str, OomKill]:
    """Returns the worst out-of-memory kill among the current pods of each service. The kernel kills
    at the container's limit."""
    worst: dict[str, OomKill] = {}
    for pod in kube.list("Pod", namespace, SERVERS):
        service = (pod["metadata"].get("labels") or {}).get(SERVICE_LABEL, "")
        for crash in crashes_of(pod):
            known = worst.get(service)
            if known is None or (crash.resident_bytes, crash.at) > (known.resident_bytes, known.at):
                worst[service] = crash
    return worst


def crashes_of(pod: Mapping[str, Any]) -> Iterator[OomKill]:
    limits = {
        container["name"]: ((container.get("resources") or {}).get("limits") or {}).get("memory")
        for container in pod["spec"]["containers"]
    }
    for status in (pod.get("status") or {}).get("containerStatuses") or ():
        for state in (status.get("state") or {}, status.get("lastState") or {}):
            ended = state.get("terminated") or {}
            limit = quantity(limits.get(status["name"]) or 0)
            if ended.get("reason") == "OOMKilled" and ended.get("finishedAt") and limit:
                yield OomKill(resident_bytes=int(limit), at=parse_timestamp(ended["finishedAt"]))
