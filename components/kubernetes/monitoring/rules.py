"""Prometheus rules as rows, and the rule file with them."""

from dataclasses import dataclass
from datetime import timedelta
from enum import StrEnum
from typing import Any

import yaml

from clickhouse_byoc.components.kubernetes.names import Feature


class Severity(StrEnum):
    """What the recipient of an alert is expected to do."""

    CRITICAL = "critical"
    """Act now."""
    WARNING = "warning"
    """Look at it today."""
    NONE = "none"
    """Nothing: it shows that alerting works."""


@dataclass(frozen=True, kw_only=True)
class Recording:
    """A recorded series that other expressions use."""

    name: str
    expression: str
    why: str


@dataclass(frozen=True, kw_only=True)
class Alert:
    name: str
    expression: str
    lasting: timedelta
    """How long the condition must hold before the alert fires."""
    severity: Severity
    summary: str
    remedy: str
    needs: Feature | None = None


def rules_document(
    recordings: tuple[Recording, ...], alerts: tuple[Alert, ...], *, step: timedelta
) -> str:
    """A group of recording rules evaluated every `step`, and a group of alerts with the default
    interval."""
    groups = [
        {
            "name": "byoc-recordings",
            "interval": duration(step),
            "rules": [{"record": row.name, "expr": row.expression} for row in recordings],
        },
        {"name": "byoc-alerts", "rules": [alert_rule(row) for row in alerts]},
    ]
    return yaml.safe_dump({"groups": groups}, sort_keys=False, width=1000)


def alert_rule(row: Alert) -> dict[str, Any]:
    return {
        "alert": row.name,
        "expr": row.expression,
        "for": duration(row.lasting),
        "labels": {"severity": str(row.severity)},
        "annotations": {
            "summary": row.summary,
            "remedy": row.remedy,
            # No site is hosted, so a command stands in place of the usual runbook_url.
            "runbook": f"byoc docs alerts#{row.name.lower()}",
        },
    }


def duration(length: timedelta) -> str:
    return f"{int(length.total_seconds())}s"
