"""The table of docs/alerts.md: each alert with its severity and its delay."""

from __future__ import annotations

from datetime import timedelta

from clickhouse_byoc.components.kubernetes.monitoring.alerts import ALERTS


def alert_table() -> str:
    lines = ["| alert | severity | fires after |", "|---|---|---|"]
    for alert in ALERTS:
        minutes = alert.lasting // timedelta(minutes=1)
        delay = f"{minutes} min" if minutes else "at once"
        lines.append(f"| [{alert.name}](#{alert.name.lower()}) | {alert.severity} | {delay} |")
    return "\n".join(lines)
