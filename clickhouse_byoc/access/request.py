"""A request for time-limited access, as the controller sees it."""

from dataclasses import dataclass
from datetime import datetime, timedelta
from enum import StrEnum
from typing import Any

from clickhouse_byoc.contract.access_scopes import Scope
from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.moments import (
    moment_from,
    moment_text,
    optional_moment,
    optional_text,
)
from clickhouse_byoc.contract.schemas.access import MAX_LOG_ENTRIES, SPEC
from clickhouse_byoc.contract.schemas.defaults import with_defaults


class Phase(StrEnum):
    PENDING = "Pending"
    APPROVED = "Approved"
    DENIED = "Denied"
    ACTIVE = "Active"
    ENDED = "Ended"
    EXPIRED = "Expired"


FINAL_PHASES = frozenset({Phase.DENIED, Phase.ENDED, Phase.EXPIRED})
OPEN_PHASES = frozenset({Phase.APPROVED, Phase.ACTIVE})


@dataclass(frozen=True, kw_only=True)
class Verdict:
    approved: bool
    by: str
    at: datetime
    reason: str = ""


@dataclass(frozen=True, kw_only=True)
class End:
    by: str
    reason: str = ""


@dataclass(frozen=True, kw_only=True)
class Event:
    at: datetime
    by: str
    what: str


@dataclass(frozen=True, kw_only=True)
class State:
    """What the controller has recorded about a request."""

    phase: Phase = Phase.PENDING
    reason: str = ""
    message: str = ""
    decided_by: str = ""
    decided_at: datetime | None = None
    in_advance: bool = False
    expires_at: datetime | None = None
    credentials_until: datetime | None = None
    ended_at: datetime | None = None


@dataclass(frozen=True, kw_only=True)
class AccessRequest:
    name: str
    namespace: str
    uid: str
    requester: str
    service: str
    """The name is empty for access to the infrastructure."""
    scopes: frozenset[Scope]
    reason: str
    duration: timedelta
    created_at: datetime
    verdict: Verdict | None = None
    end: End | None = None
    state: State = State()
    log: tuple[Event, ...] = ()

    @property
    def subject(self) -> str:
        return f"service {self.service}" if self.service else "the infrastructure"


def request_from(document: ReadOnlyDocument) -> AccessRequest:
    meta, spec = document["metadata"], with_defaults(SPEC, document["spec"])
    status: ReadOnlyDocument = document.get("status") or {}
    return AccessRequest(
        name=meta["name"],
        namespace=meta["namespace"],
        uid=meta["uid"],
        requester=spec["requester"],
        service=spec.get("service", ""),
        scopes=frozenset(map(Scope, spec["scopes"])),
        reason=spec["reason"],
        duration=timedelta(seconds=spec["durationSeconds"]),
        created_at=moment_from(meta["creationTimestamp"]),
        verdict=verdict_from(spec.get("decision")),
        end=end_from(spec.get("end")),
        state=state_from(status),
        log=tuple(event_from(each) for each in status.get("log") or ()),
    )


def verdict_from(section: ReadOnlyDocument | None) -> Verdict | None:
    if section is None:
        return None
    return Verdict(
        approved=section["verdict"] == "Approved",
        by=section["by"],
        at=moment_from(section["at"]),
        reason=section.get("reason", ""),
    )


def end_from(section: ReadOnlyDocument | None) -> End | None:
    return End(by=section["by"], reason=section.get("reason", "")) if section else None


def event_from(item: ReadOnlyDocument) -> Event:
    return Event(at=moment_from(item["at"]), by=item["by"], what=item["what"])


def state_from(status: ReadOnlyDocument) -> State:
    return State(
        phase=Phase(status.get("phase", Phase.PENDING)),
        reason=status.get("reason", ""),
        message=status.get("message", ""),
        decided_by=status.get("decidedBy", ""),
        decided_at=optional_moment(status.get("decidedAt")),
        in_advance=status.get("inAdvance", False),
        expires_at=optional_moment(status.get("expiresAt")),
        credentials_until=optional_moment(status.get("credentialsUntil")),
        ended_at=optional_moment(status.get("endedAt")),
    )


def status_of(state: State, log: tuple[Event, ...]) -> dict[str, Any]:
    """Returns a merge patch, in which fields without a value are removed."""
    return {
        "phase": state.phase.value,
        "reason": state.reason or None,
        "message": state.message or None,
        "decidedBy": state.decided_by or None,
        "decidedAt": optional_text(state.decided_at),
        "inAdvance": state.in_advance or None,
        "expiresAt": optional_text(state.expires_at),
        "credentialsUntil": optional_text(state.credentials_until),
        "endedAt": optional_text(state.ended_at),
        "log": [
            {"at": moment_text(each.at), "by": each.by, "what": each.what}
            for each in truncate_log(log)
        ],
    }


def truncate_log(log: tuple[Event, ...]) -> tuple[Event, ...]:
    """Keeps the first events, which say who asked and who approved."""
    kept = 5
    return log if len(log) <= MAX_LOG_ENTRIES else (*log[:kept], *log[kept - MAX_LOG_ENTRIES :])
