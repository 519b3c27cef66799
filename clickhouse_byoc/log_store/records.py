# ruff: noqa: S608 - all names are constants
"""Lines that are in no log file: Kubernetes events, and the log of access requests."""

from __future__ import annotations

import json
from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta

from clickhouse_byoc.common.redaction import redacted
from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.log_store import AUDIT, EVENT, TABLE
from clickhouse_byoc.contract.timestamps import parse_timestamp

SETTLE_DELAY = timedelta(seconds=5)
"""Younger events wait for the next pass: others of the same second may still follow."""
MAX_LOOKBACK = timedelta(days=1)
"""Older records are not stored any more. The API server keeps events for an hour."""

NEWEST_EVENT = (
    f"SELECT toString(max(time)) AS newest FROM {TABLE}"
    f" WHERE source = '{EVENT}' AND time > now() - {int(MAX_LOOKBACK.total_seconds())}"
)
STORED_AUDIT = (
    f"SELECT toUnixTimestamp(time) AS second, text FROM {TABLE}"
    f" WHERE source = '{AUDIT}' AND time > now() - {2 * int(MAX_LOOKBACK.total_seconds())}"
)
INSERT = f"INSERT INTO {TABLE} (time, source, namespace, pod, level, text) FORMAT JSONEachRow"
INSERT_SETTINGS = {"date_time_input_format": "best_effort"}


@dataclass(frozen=True, kw_only=True)
class Record:
    time: datetime
    source: str
    namespace: str
    pod: str = ""
    level: str
    text: str

    def row(self) -> dict[str, str]:
        return {
            "time": self.time.isoformat(),
            "source": self.source,
            "namespace": self.namespace,
            "pod": self.pod,
            "level": self.level,
            "text": self.text,
        }


def event_record(event: ReadOnlyDocument) -> Record | None:
    """Returns None for an event without a time."""
    series = event.get("series") or {}
    at = (
        series.get("lastObservedTime")
        or event.get("lastTimestamp")
        or event.get("eventTime")
        or event["metadata"].get("creationTimestamp")
    )
    if not at:
        return None
    about, count = event["involvedObject"], series.get("count") or event.get("count") or 1
    times = f" ({count} times)" if count > 1 else ""
    kind, name = about.get("kind", ""), about.get("name", "")
    return Record(
        time=at if isinstance(at, datetime) else parse_timestamp(at),
        source=EVENT,
        namespace=about.get("namespace") or "",
        pod=name if kind == "Pod" else "",
        level="warning" if event.get("type") == "Warning" else "info",
        text=redacted(
            f"{kind}/{name}: {event.get('reason', '')}: {event.get('message', '')}{times}"
        ),
    )


def access_records(request: ReadOnlyDocument) -> Iterator[Record]:
    meta = request["metadata"]
    for entry in (request.get("status") or {}).get("log") or ():
        yield Record(
            time=parse_timestamp(entry["at"]),
            source=AUDIT,
            namespace=meta["namespace"],
            level="info",
            text=redacted(f"AccessRequest/{meta['name']}: {entry['by']}: {entry['what']}"),
        )


def new_events(records: Iterable[Record], newest: datetime, now: datetime) -> list[Record]:
    """Returns the events after the newest stored one. The store itself remembers what it has, so a
    restart neither repeats nor loses events."""
    since = max(newest, now - MAX_LOOKBACK)
    return [each for each in records if since < each.time <= now - SETTLE_DELAY]


def new_audit(
    records: Iterable[Record], stored: Collection[tuple[int, str]], now: datetime
) -> list[Record]:
    """Entries can be written later than their time, so each is compared by second and text."""
    return [
        each
        for each in records
        if each.time > now - MAX_LOOKBACK and (int(each.time.timestamp()), each.text) not in stored
    ]


def insert(records: Iterable[Record]) -> str:
    return "\n".join([INSERT, *(json.dumps(each.row()) for each in records)])
