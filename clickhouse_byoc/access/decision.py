"""Decide whether a request for access is approved, active or over."""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from enum import StrEnum

from clickhouse_byoc.access.policy import AccessPolicy
from clickhouse_byoc.access.request import OPEN, OVER, AccessRequest, Phase, State, Verdict

CONTROLLER = "controller"
UNDECIDED_FOR = timedelta(days=7)
SHORTEST_TOKEN = timedelta(minutes=10)
"""The shortest token lifetime that the API server accepts."""
RENEWED_BEFORE = timedelta(hours=1)
"""API servers limit the lifetime of tokens, on EKS to 24 hours."""
ROUNDING = timedelta(minutes=1)
LOOK_AGAIN = timedelta(seconds=30)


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
class Ruling:
    state: State
    by: str = CONTROLLER
    """Who caused the change, if the phase changes."""


def decide(request: AccessRequest, policy: AccessPolicy, now: datetime) -> Ruling:
    """The most urgent first: what ends access comes before what grants it."""
    state = request.state
    if state.phase in OVER:
        return Ruling(state=state)
    if request.end is not None:
        message = request.end.reason
        return Ruling(
            state=over(state, Phase.ENDED, AccessReason.ENDED, now, message), by=request.end.by
        )
    if state.phase in OPEN:
        return still_open(state, policy, now)
    if request.verdict is not None and request.verdict.by != request.requester:
        return judged(request, request.verdict, now)
    if policy.allows(now) and policy.set_by != request.requester:
        return in_advance(request, policy, now)
    if now - request.created_at >= UNDECIDED_FOR:
        message = f"nobody decided within {UNDECIDED_FOR.days} days"
        return Ruling(state=over(state, Phase.EXPIRED, AccessReason.NOT_DECIDED, now, message))
    return Ruling(state=waiting(state, AccessReason.WAITING))


def still_open(state: State, policy: AccessPolicy, now: datetime) -> Ruling:
    if state.expires_at is None or now >= state.expires_at:
        return Ruling(state=over(state, Phase.EXPIRED, AccessReason.EXPIRED, now))
    if state.in_advance and not policy.allows(now):
        message = "access is no longer approved in advance"
        closed = over(state, Phase.ENDED, AccessReason.WINDOW_CLOSED, now, message)
        return Ruling(state=closed, by=policy.set_by or CONTROLLER)
    if state.phase is Phase.APPROVED and state.expires_at - now < SHORTEST_TOKEN:
        return Ruling(state=too_late(state, now))
    return Ruling(state=state)


def judged(request: AccessRequest, verdict: Verdict, now: datetime) -> Ruling:
    """The duration counts from the decision, even if the controller learns of it later."""
    decided_at = min(verdict.at, now)
    decided = replace(request.state, decided_by=verdict.by, decided_at=decided_at)
    if not verdict.approved:
        denied = over(decided, Phase.DENIED, AccessReason.DENIED, now, verdict.reason)
        return Ruling(state=denied, by=verdict.by)
    expires_at = decided_at + request.duration
    if expires_at - now < SHORTEST_TOKEN:
        return Ruling(state=too_late(decided, now))
    approved = replace(
        decided,
        phase=Phase.APPROVED,
        reason=AccessReason.APPROVED.value,
        message=verdict.reason,
        expires_at=expires_at,
    )
    return Ruling(state=approved, by=verdict.by)


def in_advance(request: AccessRequest, policy: AccessPolicy, now: datetime) -> Ruling:
    expires_at = min(now + request.duration, policy.end or now + request.duration)
    if expires_at - now < SHORTEST_TOKEN:
        return Ruling(state=waiting(request.state, AccessReason.WAITING))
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
    return Ruling(state=approved, by=policy.set_by)


def waiting(state: State, reason: AccessReason) -> State:
    return replace(state, phase=Phase.PENDING, reason=reason.value, message="")


def too_late(state: State, now: datetime) -> State:
    message = "the controller could not open the access in time; send a new request"
    return over(state, Phase.EXPIRED, AccessReason.TOO_LATE, now, message)


def over(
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
    """True before the first credentials are issued, and shortly before a token expires while access
    continues."""
    if state.expires_at is None or state.expires_at - now < SHORTEST_TOKEN:
        return False
    until = state.credentials_until
    if until is None:
        return True
    return state.expires_at - until > ROUNDING and until - now <= RENEWED_BEFORE


def look_again(states: Iterable[State], now: datetime) -> timedelta | None:
    """None if no request can change by itself."""
    current = [state for state in states if state.phase not in OVER]
    if not current:
        return None
    ends = [state.expires_at - now for state in current if state.expires_at is not None]
    return max(min([LOOK_AGAIN, *ends]), timedelta(0))
