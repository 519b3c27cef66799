"""What the controller and people did to a service, as sentences in one list."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from clickhouse_byoc.scaling.steps import Action, Reason
from clickhouse_byoc.server.console.activity_rows import ActivityRow, changes_of
from clickhouse_byoc.server.console.rendering import words

Document = Mapping[str, Any]
MAX_ENTRIES, MAX_CHANGES = 50, 4
REQUESTS = {
    "service_update_autoscaling_memory": "Memory changed",
    "service_update_autoscaling_replicas": "Replicas changed",
    "service_update_autoscaling_idling": "Idling changed",
    "service_update_autoscaling_schedule": "Schedule changed",
}
"""Titles by activity type. Other types keep the title that the page Activity gives them."""
BOOKKEEPING = frozenset(
    {
        Action.ENSURE_OBJECTS,
        Action.ENSURE_KEYS,
        Action.ADD_FINALIZER,
        Action.DROP_FINALIZER,
        Action.RECORD_DATABASE_CHANGES,
    }
)
TITLES: Mapping[str, str] = {
    Action.MAKE: "New replicas requested",
    Action.START: "Server started",
    Action.PACK_SEED: "Seeding started",
    Action.JOIN: "Joined the warehouse",
    Action.SERVE: "Clients admitted",
    Action.ABORT: "Change aborted",
    Action.UNSERVE: "Taken out of service",
    Action.SEND_BACK: "Failed after admission",
    Action.DRAIN: "No new clients",
    Action.UNDRAIN: "Back in service",
    Action.CONDEMN: "Cleared for removal",
    Action.CARRY_LOGS: "System logs handed over",
    Action.CARRY_DATABASES: "Definitions handed over",
    Action.LEAVE: "Left the warehouse",
    Action.STOP: "Server stopped",
    Action.QUIESCE: "Preparing to sleep",
    Action.RESUME: "Sleep cancelled",
    Action.DELETE: "Replica deleted",
    Action.ENSURE_PASSWORDS: "Passwords updated",
    Reason.CONNECTIONS_CLOSED: "Open connections closed",
    "SizeByMetrics": "Resized by the autoscaler",
    "SizeBySchedule": "Resized by the schedule",
    "SizeInBounds": "Resized to fit its limits",
}
"""Titles by an event's reason, or else by its action."""


@dataclass(frozen=True, kw_only=True)
class Entry:
    id: str
    at: datetime
    kind: str
    """`step`, `warning` or `person`."""
    title: str
    details: tuple[str, ...] = ()
    replicas: tuple[str, ...] = ()


def timeline(events: Sequence[Document], activities: Sequence[Document]) -> list[Entry]:
    """Sorts newest first. Events have whole seconds, and follow the request that caused them."""
    entries = [*event_entries(events), *map(activity_entry, activities)]
    entries.sort(key=lambda each: each.at.replace(microsecond=0), reverse=True)
    return entries[:MAX_ENTRIES]


def event_entries(events: Sequence[Document]) -> Iterator[Entry]:
    """Keeps only the last of repeated steps."""
    previous = None
    for each in events:
        reason, action = each["reason"], each.get("action")
        content = reason, action, each["message"], each["replicas"]
        if content != previous and action not in BOOKKEEPING:
            yield Entry(
                id=each["id"],
                at=datetime.fromisoformat(each["at"]),
                kind="warning" if each["warning"] else "step",
                title=TITLES.get(reason) or TITLES.get(action or "") or words(action or reason),
                details=(each["message"],) if each["message"] else (),
                replicas=tuple(each["replicas"]),
            )
        previous = content


def activity_entry(activity: Document) -> Entry:
    sides = {side: flatten(activity.get(side, {})) for side in ("before", "after")}
    changes = tuple(changes_of(sides))
    title = ActivityRow(activity=activity, subject="", link=None, changes=changes).title
    return Entry(
        id=activity["id"],
        at=datetime.fromisoformat(activity["createdAt"]),
        kind="person",
        title=REQUESTS.get(activity["type"], title),
        details=(
            *(str(each).replace("->", "→") for each in changes[:MAX_CHANGES]),
            f"by {activity['actorDetails']}",
        ),
    )


def flatten(values: Document) -> Document:
    """Flattens sections, so that only their changed parts are listed."""
    found: dict[str, Any] = {}
    for name, value in values.items():
        parts = value if isinstance(value, dict) else {"": value}
        found |= {f"{name} {part}".strip(): each for part, each in parts.items()}
    return found
