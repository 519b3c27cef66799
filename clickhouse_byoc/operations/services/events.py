"""What the controller has reported about a service. Kubernetes keeps events for an hour."""

from __future__ import annotations

import re
from dataclasses import dataclass
from datetime import datetime

from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.model import Service
from clickhouse_byoc.contract.timestamps import parse_timestamp
from clickhouse_byoc.operations.cluster import EVENT, Cluster
from clickhouse_byoc.scaling.steps import Action

STEP = re.compile(
    rf"(?P<action>{'|'.join(Action)})(?: \d{{1,3}})?(?: (?P<rids>\w+(?:, \w+)*))?: (?P<text>.*)",
    re.DOTALL,
)
"""How the controller's journal writes a step."""


@dataclass(frozen=True, kw_only=True)
class ServiceEvent:
    id: str
    at: datetime
    warning: bool
    reason: str
    message: str
    """Empty if it would only repeat the reason."""
    action: str | None = None
    """The action, if the event is a step of the controller."""
    replicas: tuple[str, ...] = ()


def service_events(cluster: Cluster, service: Service) -> list[ServiceEvent]:
    """Returns events newest first, without those of an earlier service with the same name."""
    found = cluster.list(EVENT, service.namespace, fields={"involvedObject.uid": service.uid})
    return [event_from(each) for each in sorted(found, key=order, reverse=True)]


def order(event: ReadOnlyDocument) -> tuple[datetime, int, str]:
    """Times are whole seconds, so the resource version orders the events within a second."""
    version = event["metadata"].get("resourceVersion", "")
    return time_of(event), len(version), version


def time_of(event: ReadOnlyDocument) -> datetime:
    return parse_timestamp(event.get("lastTimestamp") or event["metadata"]["creationTimestamp"])


def event_from(event: ReadOnlyDocument) -> ServiceEvent:
    reason, message = event.get("reason", ""), event.get("message", "")
    step = STEP.fullmatch(message)
    text = step["text"] if step else message
    return ServiceEvent(
        id=event["metadata"]["uid"],
        at=time_of(event),
        warning=event.get("type") == "Warning",
        reason=reason,
        message="" if text == reason else text,
        action=step["action"] if step else None,
        replicas=tuple(step["rids"].split(", ")) if step and step["rids"] else (),
    )
