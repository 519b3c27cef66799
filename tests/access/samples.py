"""Requests for access in every state, relative to one moment."""

from dataclasses import replace
from datetime import UTC, datetime, timedelta

from clickhouse_byoc.contract.access_policy import AccessPolicy, Mode
from clickhouse_byoc.contract.access_request import AccessRequest, Phase, State, Verdict
from clickhouse_byoc.contract.access_scopes import Scope

NOW = datetime(2026, 5, 4, 12, tzinfo=UTC)
HOUR = timedelta(hours=1)
JANE, OWNER = "jane@vendor.example", "owner@customer.example"

ASKED = AccessRequest(
    name="primary-1",
    namespace="byoc-system",
    uid="uid-1",
    requester=JANE,
    service="primary",
    scopes=frozenset({Scope.SYSTEM_TABLES}),
    reason="queries are slow",
    duration=2 * HOUR,
    created_at=NOW,
)
APPROVED = replace(ASKED, verdict=Verdict(approved=True, by=OWNER, at=NOW))
ACTIVE = replace(
    APPROVED,
    state=State(
        phase=Phase.ACTIVE,
        decided_by=OWNER,
        decided_at=NOW,
        expires_at=NOW + 2 * HOUR,
        credentials_until=NOW + 2 * HOUR,
    ),
)
ACTIVE_IN_ADVANCE = replace(ACTIVE, verdict=None, state=replace(ACTIVE.state, in_advance=True))

NEVER = AccessPolicy()
ALWAYS = AccessPolicy(mode=Mode.ALWAYS, set_by=OWNER)
WINDOW = AccessPolicy(mode=Mode.WINDOW, start=NOW, duration=HOUR, set_by=OWNER)
