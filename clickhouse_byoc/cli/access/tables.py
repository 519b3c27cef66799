"""Tables of access requests, and the access policy in a sentence."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import UTC, datetime, timedelta

from clickhouse_byoc.cli.output import (
    age,
    column,
    heading,
    print_facts,
    print_line,
    print_table,
    span,
)
from clickhouse_byoc.contract.documents import UNKNOWN
from clickhouse_byoc.operations.access.view import AccessPolicyView, AccessRequestView

INFRASTRUCTURE = "infrastructure"


def print_requests(requests: Sequence[AccessRequestView]) -> None:
    titles = ("request", "requester", "target", "scopes", "phase", "left", "reason")
    print_table(
        [*map(column, titles), column("age", right=True)],
        [
            [
                each.name,
                each.requester,
                each.service or INFRASTRUCTURE,
                ", ".join(each.scopes),
                each.phase,
                time_left(each),
                each.reason,
                age(each.created_at),
            ]
            for each in requests
        ],
    )


def time_left(view: AccessRequestView) -> str:
    if view.expires_at is None or view.ended_at is not None:
        return ""
    return span(view.expires_at - datetime.now(UTC))


def print_request(view: AccessRequestView) -> None:
    print_facts(
        {
            "request": view.name,
            "requester": view.requester,
            "target": view.service or INFRASTRUCTURE,
            "scopes": ", ".join(view.scopes),
            "reason": view.reason,
            "duration": span(timedelta(seconds=view.duration_seconds)),
            "phase": f"{view.phase}: {view.message}" if view.message else view.phase,
            "decided by": view.decided_by or UNKNOWN,
            "ends" if view.ended_at is None else "ended": time_text(
                view.ended_at or view.expires_at
            ),
        }
    )
    heading("Log")
    if not view.log:
        print_line("The controller has not seen this request yet.")
        return
    print_table(
        [column(title) for title in ("time", "who", "what")],
        [[time_text(each.at), each.by, each.what] for each in view.log],
    )


def policy_text(view: AccessPolicyView, now: datetime) -> str:
    by = f" (set by {view.set_by})" if view.set_by else ""
    if view.mode == "always":
        return f"Every request is approved at once{by}."
    if view.start is None or view.end is None or view.end <= now:
        return f"Every request needs a decision{by}."
    window = f"from {time_text(view.start)} to {time_text(view.end)}"
    return f"Requests are approved at once {window}; access ends with the window{by}."


def time_text(moment: datetime | None) -> str:
    return f"{moment:%Y-%m-%d %H:%M:%S} UTC" if moment else UNKNOWN
