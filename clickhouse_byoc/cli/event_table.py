"""Kubernetes events as a table or JSON, oldest first."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from clickhouse_byoc.cli.output import age, column, print_json, print_table, say

if TYPE_CHECKING:
    from clickhouse_byoc.contract.documents import Document


def print_events(found: list[Document], *, of: str, as_json: bool) -> None:
    found.sort(key=event_time)
    if as_json:
        print_json([event_facts(each) for each in found])
        return
    if not found:
        say(f"No events for {of}. Kubernetes keeps events for one hour.")
        return
    titles = ("age", "type", "object", "reason", "message")
    rows = [list(map(str, event_row(each))) for each in found]
    print_table([column(title) for title in titles], rows)


def event_time(event: Document) -> str:
    return str(
        event.get("lastTimestamp")
        or event.get("eventTime")
        or event["metadata"].get("creationTimestamp", "")
    )


def event_facts(event: Document) -> dict[str, Any]:
    about = event["involvedObject"]
    return {
        "time": event_time(event),
        "type": event.get("type", ""),
        "object": f"{about.get('kind', '')} {about.get('name', '')}",
        "reason": event.get("reason", ""),
        "message": event.get("message", ""),
        "count": event.get("count") or 1,
    }


def event_row(event: Document) -> tuple[str, ...]:
    from clickhouse_byoc.contract.timestamps import parse_optional_timestamp

    facts = event_facts(event)
    count = f" (x{facts['count']})" if facts["count"] > 1 else ""
    when = age(parse_optional_timestamp(facts["time"]))
    return (when, facts["type"], facts["object"], facts["reason"], facts["message"] + count)
