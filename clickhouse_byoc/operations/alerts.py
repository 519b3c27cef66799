"""The alerts that fire in a deployment, and the verdict that follows from them."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from enum import StrEnum

from clickhouse_byoc.common.prometheus import Prometheus
from clickhouse_byoc.contract.model import Service
from clickhouse_byoc.contract.names import NAMESPACE
from clickhouse_byoc.errors import UnreachableError

ALWAYS_FIRING = "Watchdog"


class Verdict(StrEnum):
    HEALTHY = "healthy"
    WARNING = "warning"
    CRITICAL = "critical"
    UNKNOWN = "unknown"
    INACTIVE = "inactive"
    """A service that has no replicas to judge: new, asleep or stopped."""


class Scope(StrEnum):
    """How an alert concerns a service."""

    SERVICE = "service"
    WAREHOUSE = "warehouse"
    INFRASTRUCTURE = "infrastructure"


@dataclass(frozen=True, kw_only=True)
class ActiveAlert:
    name: str
    critical: bool
    summary: str
    remedy: str
    since: datetime
    labels: Mapping[str, str]


def active_alerts(prometheus: Prometheus) -> list[ActiveAlert]:
    """Returns the alerts, critical ones first, with the texts of the deployment's own rules.

    Raises UnreachableError unless the alert that always fires shows that rules are evaluated.
    """
    firing = [each for each in prometheus.alerts() if each["state"] == "firing"]
    if all(each["labels"]["alertname"] != ALWAYS_FIRING for each in firing):
        raise UnreachableError(
            "Prometheus does not evaluate the alert rules.", "After a restart, this takes a minute."
        )
    found = [
        ActiveAlert(
            name=each["labels"]["alertname"],
            critical=each["labels"].get("severity") == "critical",
            summary=each["annotations"].get("summary", ""),
            remedy=each["annotations"].get("remedy", ""),
            since=datetime.fromisoformat(each["activeAt"]),
            labels=each["labels"],
        )
        for each in firing
        if each["labels"].get("severity") != "none"
    ]
    return sorted(found, key=lambda each: (not each.critical, each.name, each.summary))


def scope_of(alert: ActiveAlert, service: Service) -> Scope | None:
    """Returns None for an unrelated alert. Platform alerts count only if they are critical."""
    labels = alert.labels
    if labels.get("warehouse", service.warehouse) != service.warehouse:
        return None
    if "service" in labels:
        return Scope.SERVICE if labels["service"] == service.name else None
    if "warehouse" in labels:
        return Scope.WAREHOUSE
    if labels.get("namespace") != NAMESPACE:
        return Scope.INFRASTRUCTURE if alert.critical else None
    # Series of Kubernetes itself only name the pod or its claim.
    pod = labels.get("persistentvolumeclaim", "").partition("-")[2] or labels.get("pod", "")
    if re.fullmatch(rf"{re.escape(service.full_name)}-[a-z0-9]{{6}}-0", pod):
        return Scope.SERVICE
    keeper = rf"{re.escape(service.warehouse)}-keeper(-\d+)+"
    return Scope.WAREHOUSE if re.fullmatch(keeper, pod) else None


def verdict_of(alerts: Sequence[ActiveAlert]) -> Verdict:
    if any(each.critical for each in alerts):
        return Verdict.CRITICAL
    return Verdict.WARNING if alerts else Verdict.HEALTHY
