"""Kubernetes events, which `kubectl describe` shows."""

from datetime import datetime
from typing import Any

from clickhouse_byoc.contract.backup import Backup
from clickhouse_byoc.contract.model import Service, Warehouse
from clickhouse_byoc.contract.names import API_VERSION, MANAGER
from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.timestamps import format_timestamp

MAX_MESSAGE_CHARS = 1000


def event_document(
    subject: Service | Warehouse | Backup | Pipe,
    reason: str,
    message: str,
    now: datetime,
    *,
    warning: bool,
) -> dict[str, Any]:
    return {
        "apiVersion": "v1",
        "kind": "Event",
        "metadata": {"generateName": f"{subject.name}-", "namespace": subject.namespace},
        "involvedObject": {
            "apiVersion": API_VERSION,
            "kind": type(subject).__name__,
            "name": subject.name,
            "namespace": subject.namespace,
            "uid": subject.uid,
        },
        "type": "Warning" if warning else "Normal",
        "reason": reason,
        "message": message[:MAX_MESSAGE_CHARS],
        "source": {"component": MANAGER},
        "firstTimestamp": format_timestamp(now),
        "lastTimestamp": format_timestamp(now),
        "count": 1,
    }
