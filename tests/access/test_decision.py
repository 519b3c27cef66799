"""Who gets access, from when, and until when."""

from dataclasses import replace
from datetime import datetime, timedelta
from itertools import product

import pytest

from clickhouse_byoc.access.decision import (
    CHECK_INTERVAL,
    DECISION_TIMEOUT,
    MIN_TOKEN_LIFETIME,
    RENEWAL_MARGIN,
    AccessReason,
    decide,
    needs_credentials,
    next_check_delay,
)
from clickhouse_byoc.contract.access_policy import AccessPolicy
from clickhouse_byoc.contract.access_request import (
    FINAL_PHASES,
    AccessRequest,
    End,
    Phase,
    State,
    Verdict,
)
from tests.access.samples import (
    ACTIVE,
    ACTIVE_IN_ADVANCE,
    ALWAYS,
    APPROVED,
    ASKED,
    HOUR,
    JANE,
    NEVER,
    NOW,
    OWNER,
    WINDOW,
)

SECOND = timedelta(seconds=1)
BY_ITSELF = replace(ASKED, verdict=Verdict(approved=True, by=JANE, at=NOW))
DENIED = replace(ASKED, verdict=Verdict(approved=False, by=OWNER, at=NOW, reason="not today"))
FROM_THE_FUTURE = replace(ASKED, verdict=Verdict(approved=True, by=OWNER, at=NOW + 9 * HOUR))
STOPPED = End(by=OWNER, reason="thank you")

CASES = {
    "nobody has decided": (ASKED, NEVER, NOW, Phase.PENDING, AccessReason.WAITING),
    "nobody decides for a week": (
        ASKED, NEVER, NOW + DECISION_TIMEOUT, Phase.EXPIRED, AccessReason.NOT_DECIDED
    ),
    "a second less than a week": (
        ASKED, NEVER, NOW + DECISION_TIMEOUT - SECOND, Phase.PENDING, AccessReason.WAITING
    ),
    "the owner approves": (APPROVED, NEVER, NOW, Phase.APPROVED, AccessReason.APPROVED),
    "the owner denies": (DENIED, ALWAYS, NOW, Phase.DENIED, AccessReason.DENIED),
    "the requester approves": (BY_ITSELF, NEVER, NOW, Phase.PENDING, AccessReason.WAITING),
    "withdrawn before a decision": (
        replace(ASKED, end=End(by=JANE)), ALWAYS, NOW, Phase.ENDED, AccessReason.ENDED
    ),
    "approved and ended at once": (
        replace(APPROVED, end=STOPPED), NEVER, NOW, Phase.ENDED, AccessReason.ENDED
    ),
    "the controller learns of the approval with 10 minutes left": (
        APPROVED, NEVER, NOW + 2 * HOUR - MIN_TOKEN_LIFETIME, Phase.APPROVED, AccessReason.APPROVED
    ),
    "the controller learns of the approval too late": (
        APPROVED, NEVER, NOW + 2 * HOUR - MIN_TOKEN_LIFETIME + SECOND, Phase.EXPIRED,
        AccessReason.TOO_LATE
    ),
    "approved in advance at any time": (
        ASKED, ALWAYS, NOW, Phase.APPROVED, AccessReason.APPROVED_IN_ADVANCE
    ),
    "at the start of the window": (
        ASKED, WINDOW, NOW, Phase.APPROVED, AccessReason.APPROVED_IN_ADVANCE
    ),
    "the requester has opened the window": (
        ASKED,
        replace(WINDOW, set_by=JANE),
        NOW,
        Phase.PENDING,
        AccessReason.WAITING,
    ),
    "before the window": (ASKED, WINDOW, NOW - SECOND, Phase.PENDING, AccessReason.WAITING),
    "the window is nearly over": (
        ASKED, WINDOW, NOW + HOUR - MIN_TOKEN_LIFETIME + SECOND, Phase.PENDING, AccessReason.WAITING
    ),
    "active": (ACTIVE, NEVER, NOW + 2 * HOUR - SECOND, Phase.ACTIVE, ""),
    "at the moment of expiry": (ACTIVE, NEVER, NOW + 2 * HOUR, Phase.EXPIRED, AccessReason.EXPIRED),
    "ended while active": (
        replace(ACTIVE, end=STOPPED), NEVER, NOW + HOUR, Phase.ENDED, AccessReason.ENDED
    ),
    "the window closes": (
        ACTIVE_IN_ADVANCE, WINDOW, NOW + HOUR, Phase.ENDED, AccessReason.WINDOW_CLOSED
    ),
    "the window is withdrawn": (
        ACTIVE_IN_ADVANCE, NEVER, NOW + SECOND, Phase.ENDED, AccessReason.WINDOW_CLOSED
    ),
    "a closed window does not end what a person approved": (
        ACTIVE, WINDOW, NOW + HOUR, Phase.ACTIVE, ""
    ),
}  # fmt: skip


@pytest.mark.parametrize(
    ("request_", "policy", "now", "phase", "reason"), CASES.values(), ids=CASES
)
def test_decision(
    request_: AccessRequest, policy: AccessPolicy, now: datetime, phase: Phase, reason: str
) -> None:
    state = decide(request_, policy, now).state
    assert (state.phase, state.reason) == (phase, reason)


def test_the_duration_counts_from_the_decision_but_not_from_a_later_time() -> None:
    learned_late = decide(APPROVED, NEVER, NOW + HOUR).state
    assert learned_late.expires_at == NOW + 2 * HOUR
    assert decide(FROM_THE_FUTURE, NEVER, NOW).state.expires_at == NOW + 2 * HOUR


def test_access_in_a_window_ends_with_the_window() -> None:
    assert decide(ASKED, WINDOW, NOW).state.expires_at == NOW + HOUR
    assert decide(ASKED, ALWAYS, NOW).state.expires_at == NOW + 2 * HOUR


def test_the_log_names_who_decided() -> None:
    assert decide(APPROVED, NEVER, NOW).by == OWNER
    assert decide(ASKED, WINDOW, NOW).by == OWNER
    assert decide(replace(ACTIVE, end=STOPPED), NEVER, NOW).by == OWNER


REQUESTS = (ASKED, APPROVED, DENIED, BY_ITSELF, ACTIVE, ACTIVE_IN_ADVANCE, FROM_THE_FUTURE)
MOMENTS = [NOW + HOUR * step / 4 for step in range(-4, 20)]


@pytest.mark.parametrize(("request_", "policy"), list(product(REQUESTS, (NEVER, ALWAYS, WINDOW))))
def test_access_never_outlives_what_was_approved_and_what_is_over_stays_over(
    request_: AccessRequest, policy: AccessPolicy
) -> None:
    over = False
    for now in MOMENTS:
        state = decide(request_, policy, now).state
        if state.phase in (Phase.APPROVED, Phase.ACTIVE):
            assert not over
            assert state.expires_at is not None
            assert now < state.expires_at <= max(now, NOW) + request_.duration
            assert state.decided_by not in ("", request_.requester)
        over = over or state.phase in FINAL_PHASES
        request_ = replace(request_, state=state)


def test_a_token_that_ends_before_the_access_is_renewed_in_time() -> None:
    long = replace(ACTIVE.state, expires_at=NOW + 48 * HOUR, credentials_until=NOW + 24 * HOUR)
    due = NOW + 24 * HOUR - RENEWAL_MARGIN
    assert not needs_credentials(long, due - SECOND)
    assert needs_credentials(long, due)
    assert not needs_credentials(ACTIVE.state, NOW + 2 * HOUR - MIN_TOKEN_LIFETIME)
    assert needs_credentials(replace(long, credentials_until=None), NOW)


def test_the_next_look_is_at_the_expiry() -> None:
    assert next_check_delay([State(phase=Phase.ENDED)], NOW) is None
    assert next_check_delay([State()], NOW) == CHECK_INTERVAL
    assert next_check_delay([ACTIVE.state], NOW + 2 * HOUR - SECOND) == SECOND
