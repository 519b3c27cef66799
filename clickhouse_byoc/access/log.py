"""The log of a request: who did what, and when."""

from datetime import datetime, timedelta

from clickhouse_byoc.access.decision import CONTROLLER, AccessDecision
from clickhouse_byoc.contract.access_request import AccessRequest, Event, Phase, State
from clickhouse_byoc.contract.timestamps import format_timestamp

TEXT_BY_PHASE = {
    Phase.APPROVED: "approved it",
    Phase.DENIED: "denied it",
    Phase.ENDED: "ended it",
    Phase.EXPIRED: "it expired",
}


def log_of(
    request: AccessRequest, ruling: AccessDecision, after: State, now: datetime
) -> tuple[Event, ...]:
    """The log with this pass's entries: the decision and its outcome."""
    before = request.state
    log = request.log or (
        Event(at=request.created_at, by=request.requester, what=describe_request(request)),
    )
    if ruling.state.phase is not before.phase:
        log += (Event(at=moment_of(ruling, now), by=ruling.by, what=describe_state(ruling.state)),)
    if after.phase is Phase.ACTIVE and after.credentials_until != before.credentials_until:
        log += (
            Event(
                at=now,
                by=CONTROLLER,
                what=describe_credentials(after, again=before.phase is after.phase),
            ),
        )
    return log


def moment_of(ruling: AccessDecision, now: datetime) -> datetime:
    """A decision has its own time, even if the controller learns of it later."""
    state = ruling.state
    return state.decided_at or now if state.phase in (Phase.APPROVED, Phase.DENIED) else now


def describe_request(request: AccessRequest) -> str:
    scopes = ", ".join(sorted(request.scopes))
    duration = format_duration(request.duration)
    return f"asked for {scopes} on {request.subject} for {duration}: {request.reason}"


def describe_state(state: State) -> str:
    what = TEXT_BY_PHASE[state.phase]
    if state.in_advance and state.phase is Phase.APPROVED:
        what = "approved it in advance"
    return f"{what}: {state.message}" if state.message else what


def describe_credentials(state: State, *, again: bool) -> str:
    until = format_timestamp(state.credentials_until or state.expires_at or datetime.max)
    return f"{'renewed' if again else 'issued'} credentials, valid until {until}"


def format_duration(length: timedelta) -> str:
    minutes = int(length.total_seconds() // 60)
    hours, rest = divmod(minutes, 60)
    return " ".join(
        part for part in (f"{hours} h" * bool(hours), f"{rest} min" * bool(rest)) if part
    )
