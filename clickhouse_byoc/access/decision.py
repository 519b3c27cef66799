"""Decide whether a request for access is approved, active or over."""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from enum import StrEnum

from clickhouse_byoc.contract.access_policy import AccessPolicy
from clickhouse_byoc.contract.access_request import (
    FINAL_PHASES,
    OPEN_PHASES,
    AccessRequest,
    Phase,
    State,
    Verdict,
)

CONTROLLER = "controller"
DECISION_TIMEOUT = timedelta(days=7)
MIN_TOKEN_LIFETIME = timedelta(minutes=10)
"""The shortest token lifetime that the API server accepts."""
RENEWAL_MARGIN = timedelta(hours=1)
"""API servers limit the lifetime of tokens, on EKS to 24 hours."""
ROUNDING = timedelta(minutes=1)
CHECK_INTERVAL = timedelta(seconds=30)


class AccessReason(StrEnum):
    WAITING = "WaitingForDecision"
    APPROVED = "Approved"
    APPROVED_IN_ADVANCE = "ApprovedInAdvance"
    DENIED = "Denied"
    ENDED = "Ended"
    EXPIRED = "Expired"
    WINDOW_CLOSED = "WindowClosed"
    NOT_DECIDED = "NotDecided"
    TOO_LATE = "TooLate"
    TOO_OPEN = "SystemTablesOpen"


@dataclass(frozen=True, kw_only=True)
class AccessDecision:
    state: State
    by: str = CONTROLLER
    """Who caused the change, if the phase changes."""


def decide(request: AccessRequest, policy: AccessPolicy, now: datetime) -> AccessDecision:
    """Checks the most urgent case first: what ends access comes before what grants it."""
    state = request.state
    if state.phase in FINAL_PHASES:
        return AccessDecision(state=state)
    if request.end is not None:
        message = request.end.reason
        return AccessDecision(
            state=final_state(state, Phase.ENDED, AccessReason.ENDED, now, message),
            by=request.end.by,
        )
    if state.phase in OPEN_PHASES:
        return decide_open_request(state, policy, now)
    if request.verdict is not None and request.verdict.by != request.requester:
        return apply_verdict(request, request.verdict, now)
    if policy.allows(now) and policy.set_by != request.requester:
        return approve_in_advance(request, policy, now)
    if now - request.created_at >= DECISION_TIMEOUT:
        message = f"nobody decided within {DECISION_TIMEOUT.days} days"
        return AccessDecision(
            state=final_state(state, Phase.EXPIRED, AccessReason.NOT_DECIDED, now, message)
        )
    return AccessDecision(state=pending_state(state, AccessReason.WAITING))


def decide_open_request(state: State, policy: AccessPolicy, now: datetime) -> AccessDecision:
    if state.expires_at is None or now >= state.expires_at:
        return AccessDecision(state=final_state(state, Phase.EXPIRED, AccessReason.EXPIRED, now))
    if state.in_advance and not policy.allows(now):
        message = "access is no longer approved in advance"
        closed = final_state(state, Phase.ENDED, AccessReason.WINDOW_CLOSED, now, message)
        return AccessDecision(state=closed, by=policy.set_by or CONTROLLER)
    if state.phase is Phase.APPROVED and state.expires_at - now < MIN_TOKEN_LIFETIME:
        return AccessDecision(state=expired_state(state, now))
    return AccessDecision(state=state)


def apply_verdict(request: AccessRequest, verdict: Verdict, now: datetime) -> AccessDecision:
    """The duration counts from the decision, even if the controller learns of it later."""
    decided_at = min(verdict.at, now)
    decided = replace(request.state, decided_by=verdict.by, decided_at=decided_at)
    if not verdict.approved:
        denied = final_state(decided, Phase.DENIED, AccessReason.DENIED, now, verdict.reason)
        return AccessDecision(state=denied, by=verdict.by)
    expires_at = decided_at + request.duration
    if expires_at - now < MIN_TOKEN_LIFETIME:
        return AccessDecision(state=expired_state(decided, now))
    approved = replace(
        decided,
        phase=Phase.APPROVED,
        reason=AccessReason.APPROVED.value,
        message=verdict.reason,
        expires_at=expires_at,
    )
    return AccessDecision(state=approved, by=verdict.by)


def approve_in_advance(
    request: AccessRequest, policy: AccessPolicy, now: datetime
) -> AccessDecision:
    expires_at = min(now + request.duration, policy.end or now + request.duration)
    if expires_at - now < MIN_TOKEN_LIFETIME:
        return AccessDecision(state=pending_state(request.state, AccessReason.WAITING))
    approved = replace(
        request.state,
        phase=Phase.APPROVED,
        reason=AccessReason.APPROVED_IN_ADVANCE.value,
        message="",
        decided_by=policy.set_by,
        decided_at=now,
        in_advance=True,
        expires_at=expires_at,
    )
    return AccessDecision(state=approved, by=policy.set_by)


def pending_state(state: State, reason: AccessReason) -> State:
    return replace(state, phase=Phase.PENDING, reason=reason.value, message="")


def expired_state(state: State, now: datetime) -> State:
    message = "the controller could not open the access in time; send a new request"
    return final_state(state, Phase.EXPIRED, AccessReason.TOO_LATE, now, message)


def final_state(
    state: State, phase: Phase, reason: AccessReason, now: datetime, message: str = ""
) -> State:
    return replace(
        state,
        phase=phase,
        reason=reason.value,
        message=message,
        ended_at=now,
        credentials_until=None,
    )


def needs_credentials(state: State, now: datetime) -> bool:
    """Returns True before the first credentials are issued, and shortly before a token expires
    while access continues."""
    if state.expires_at is None or state.expires_at - now < MIN_TOKEN_LIFETIME:
        return False
    until = state.credentials_until
    if until is None:
        return True
    return state.expires_at - until > ROUNDING and until - now <= RENEWAL_MARGIN


def next_check_delay(states: Iterable[State], now: datetime) -> timedelta | None:
    """Returns None if no request can change by itself."""
    current = [state for state in states if state.phase not in FINAL_PHASES]
    if not current:
        return None
    ends = [state.expires_at - now for state in current if state.expires_at is not None]
    return max(min([CHECK_INTERVAL, *ends]), timedelta(0))
