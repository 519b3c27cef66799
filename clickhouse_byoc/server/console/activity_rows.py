"""Activities as people read them: with the name of their subject, and changes as text."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

Activity = Mapping[str, Any]
VERBS = {
    "create": "created", "update": "changed", "delete": "deleted", "start": "started",
    "stop": "stopped", "awaken": "woken", "restart": "restarted", "reset": "reset",
    "join": "joined", "remove": "removed", "approve": "approved", "deny": "denied", "end": "ended",
    "unlink": "unlinked", "adopt": "adopted",
}  # fmt: skip
NOUNS = {"ip": "IP", "mysql": "MySQL", "clickhouse": "ClickHouse", "clickpipe": "pipe"}
SUBJECT_PAGES = {
    "serviceId": "/services/{}",
    "infrastructureId": "/infrastructure/{}",
    "targetKeyId": "/keys",
}


@dataclass(frozen=True, kw_only=True)
class Change:
    field: str
    before: str | None
    after: str | None

    def __str__(self) -> str:
        values = (each for each in (self.before, self.after) if each is not None)
        return f"{self.field}: {' -> '.join(values)}{' (removed)' if self.after is None else ''}"


@dataclass(frozen=True, kw_only=True)
class ActivityRow:
    activity: Activity
    subject: str
    link: str | None
    """Relative to the organization. None if the subject no longer exists."""
    changes: tuple[Change, ...]

    @property
    def title(self) -> str:
        """service_update_name becomes "Service name changed"."""
        parts = str(self.activity["type"]).removeprefix("byoc_").split("_")
        verb = next((each for each in parts if each in VERBS), "")
        nouns = [NOUNS.get(each, each) for each in parts if each != verb]
        title = " ".join([*nouns, VERBS[verb]] if verb else nouns)
        return title[:1].upper() + title[1:]

    @property
    def search_text(self) -> str:
        words = (*self.activity.values(), self.title, self.subject, *self.changes)
        return " ".join(map(str, words)).lower().replace("_", " ")


def activity_rows(activities: Sequence[Activity], existing: Mapping[str, str]) -> list[ActivityRow]:
    """`activities` are newest first. `existing` has the names of services, infrastructures and keys
    by id; deleted ones get the last name that an activity recorded."""
    recorded = {subject_of(each)[0]: name for each in activities[::-1] if (name := name_in(each))}
    names = {**recorded, **existing}
    rows = []
    for each in activities:
        subject_id, page = subject_of(each)
        rows.append(
            ActivityRow(
                activity=each,
                subject=names.get(subject_id, subject_id) if subject_id else "",
                link=page if subject_id in existing else None,
                changes=tuple(changes_of(each)),
            )
        )
    return rows


def subject_of(activity: Activity) -> tuple[str, str]:
    """Returns the subject's id and page, or empty strings if it is the organization itself."""
    for field, page in SUBJECT_PAGES.items():
        if subject_id := activity.get(field):
            return subject_id, page.format(subject_id)
    return "", ""


def name_in(activity: Activity) -> str | None:
    values = activity.get("before", {}) | activity.get("after", {})
    if activity["type"].startswith("backup_"):  # their `name` is that of the backup
        values = {}
    name: str | None = (
        values.get("name") or values.get("displayName") or activity.get("serviceName")
    )
    return name


def changes_of(activity: Activity) -> Iterator[Change]:
    before, after = activity.get("before", {}), activity.get("after", {})
    for field in before | after:
        if before.get(field) != after.get(field):
            yield Change(
                field=words(field),
                before=value_text(before[field]) if field in before else None,
                after=value_text(after[field]) if field in after else None,
            )


def value_text(value: Any) -> str:
    if isinstance(value, bool):
        return "yes" if value else "no"
    if isinstance(value, dict):
        parts = (
            f"{words(name)} ({value_text(each)})"
            if isinstance(each, dict | list)
            else f"{words(name)} {value_text(each)}"
            for name, each in value.items()
            if each != ""
        )
        return ", ".join(parts) or "none"
    if isinstance(value, list):
        separator = "; " if any(isinstance(each, dict) for each in value) else ", "
        return separator.join(map(value_text, value)) or "none"
    return str(value)


def words(name: str) -> str:
    """startHourUtc becomes start hour utc."""
    return re.sub("(?<=[a-z])(?=[A-Z])", " ", name).lower()
