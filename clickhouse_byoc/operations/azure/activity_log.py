"""Finds who changed an Azure resource, from the 90 days of the Activity Log."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from datetime import UTC, datetime, timedelta
from typing import Any

from clickhouse_byoc.contract.timestamps import format_timestamp, parse_optional_timestamp
from clickhouse_byoc.infra.azure.arm import Arm, ArmError, Document
from clickhouse_byoc.operations.deployments.audit_log import Who

MAX_AGE = timedelta(days=89)
EVENTS = "providers/Microsoft.Insights/eventtypes/management/values"


def who_changed(arm: Arm, resource: Mapping[str, Any]) -> Who:
    id_ = str(resource.get("id") or "").partition("|")[0]
    if not id_.startswith("/subscriptions/"):
        return Who(why="not a resource of Resource Manager, so the Activity Log does not record it")
    oldest = datetime.now(UTC) - MAX_AGE
    since = max(parse_optional_timestamp(resource.get("modified")) or oldest, oldest)
    wanted = f"eventTimestamp ge '{format_timestamp(since)}' and resourceUri eq '{id_}'"
    try:
        events = arm.items(f"/subscriptions/{id_.split('/')[2]}/{EVENTS}", {"$filter": wanted})
        return last_change(events) or Who(why="no event in the Activity Log's last 90 days")
    except ArmError as error:
        return Who(why=f"the Activity Log cannot be read: {error.code or error}")


def last_change(events: Iterable[Document]) -> Who | None:
    """Actions, such as listing keys or the audit of a policy, change no setting."""
    changes = [
        Who(
            name=str(each.get("caller") or "Azure"),
            at=parse_optional_timestamp(each["eventTimestamp"]),
            deed=each["operationName"]["value"],
            source=str((each.get("httpRequest") or {}).get("clientIpAddress", "")),
        )
        for each in events
        if each["status"]["value"] == "Succeeded"
        and each["operationName"]["value"].lower().endswith(("/write", "/delete"))
    ]
    return max(changes, key=lambda who: who.at or datetime.min.replace(tzinfo=UTC), default=None)
