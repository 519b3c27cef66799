"""The custom resource AccessRequest: a request for time-limited access."""

from dataclasses import dataclass
from datetime import datetime, timedelta
from enum import StrEnum
from typing import Annotated

from clickhouse_byoc.contract.access_scopes import Scope
from clickhouse_byoc.contract.documents import Document, ReadOnlyDocument
from clickhouse_byoc.contract.metadata import Metadata, metadata_fields
from clickhouse_byoc.contract.names import MAX_SERVICE_NAME_LENGTH
from clickhouse_byoc.contract.schemas.fields import (
    INLINE,
    SECONDS,
    SET,
    Conversion,
    Field,
    flag,
    stored,
)
from clickhouse_byoc.contract.schemas.parts import Schema, immutable_rule, rule
from clickhouse_byoc.contract.schemas.records import read_fields, write

SHORTEST_S, LONGEST_S = 900, 172_800
"""Kubernetes issues no token for less than 10 minutes, and acting on an approval takes time."""
MAX_NAME_LENGTH = 50
MAX_LOG_ENTRIES = 50
USER: Schema = {"minLength": 1, "maxLength": 512}
SCOPE_SET = Conversion(tuple[Scope, ...], frozenset, keywords=SET)
NAME_RULE = rule(
    f"self.metadata.name.size() <= {MAX_NAME_LENGTH}"
    " && self.metadata.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')",
    f"the name must have 1 to {MAX_NAME_LENGTH} lowercase letters, digits and hyphens",
)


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
    approved: Annotated[
        bool,
        Field(
            "Whether access is granted.",
            key="verdict",
            convert=flag(["Approved", "Denied"], true="Approved"),
        ),
    ]
    by: Annotated[str, Field("Kubernetes user who decides; the API server compares it.", **USER)]
    at: Annotated[datetime, Field("Time of the decision, from which the duration counts.")]
    reason: Annotated[str, Field("Reason, for the log.", maxLength=1000)] = ""


@dataclass(frozen=True, kw_only=True)
class End:
    by: Annotated[str, Field("Kubernetes user who ends it; the API server compares it.", **USER)]
    reason: Annotated[str, Field("Reason, for the log.", maxLength=1000)] = ""


@dataclass(frozen=True, kw_only=True)
class Event:
    at: Annotated[datetime, Field("Time of the event.")]
    by: Annotated[str, Field("Who did it.")]
    what: Annotated[str, Field("What was done.", maxLength=2048)]


@stored(omit_default=True)
@dataclass(frozen=True, kw_only=True)
class State:
    """What the controller has recorded about a request."""

    phase: Annotated[Phase, Field("Current phase.", omit_default=False)] = Phase.PENDING
    reason: Annotated[str, Field("Reason for the phase, in one word.", maxLength=128)] = ""
    message: Annotated[str, Field("Human-readable details.", maxLength=2048)] = ""
    decided_by: Annotated[str, Field("Who approved or denied the request.")] = ""
    decided_at: Annotated[datetime | None, Field("Time of the decision.")] = None
    in_advance: Annotated[bool, Field("Whether the AccessPolicy approved the request.")] = False
    expires_at: Annotated[datetime | None, Field("Time at which the access ends by itself.")] = None
    credentials_until: Annotated[
        datetime | None, Field("Time until which the current Kubernetes token is valid.")
    ] = None
    ended_at: Annotated[datetime | None, Field("Time at which the access ended.")] = None


@dataclass(frozen=True, kw_only=True)
class RequestStatus:
    state: Annotated[State, INLINE] = State()
    log: Annotated[
        tuple[Event, ...],
        Field("What happened, oldest first.", items="One event.", maxItems=MAX_LOG_ENTRIES),
    ] = ()


def set_once(field: str) -> Schema:
    return rule(
        f"!has(oldSelf.{field}) || (has(self.{field}) && self.{field} == oldSelf.{field})",
        f"{field} cannot be changed once it is set",
    )


@stored(
    rules=[
        rule(
            "!has(self.decision) || self.decision.by != self.requester",
            "nobody can decide on their own request",
        ),
        rule(
            f"has(self.service) || !('{Scope.SYSTEM_TABLES}' in self.scopes)",
            f"scope {Scope.SYSTEM_TABLES} needs a service",
        ),
        rule(
            "has(self.service) == has(oldSelf.service)"
            " && (!has(self.service) || self.service == oldSelf.service)",
            "service is fixed at creation",
        ),
        set_once("decision"),
        set_once("end"),
    ]
)
@dataclass(frozen=True, kw_only=True)
class RequestSpec:
    requester: Annotated[
        str,
        Field(
            "Kubernetes user who asks; the API server compares it.",
            **USER,
            rules=[immutable_rule("requester")],
        ),
    ]
    service: Annotated[
        str,
        Field(
            "Service to examine. If absent, the access is to the infrastructure.",
            minLength=1,
            maxLength=MAX_SERVICE_NAME_LENGTH,
        ),
    ] = ""
    scopes: Annotated[
        frozenset[Scope],
        Field(
            "What the access includes.",
            convert=SCOPE_SET,
            minItems=1,
            maxItems=len(Scope),
            rules=[immutable_rule("scopes")],
        ),
    ]
    reason: Annotated[
        str,
        Field(
            "Why access is needed.", minLength=1, maxLength=1000, rules=[immutable_rule("reason")]
        ),
    ]
    duration: Annotated[
        timedelta,
        Field(
            "How long the access lasts after its approval.",
            key="durationSeconds",
            convert=SECONDS,
            minimum=SHORTEST_S,
            maximum=LONGEST_S,
            defaulted=True,
            rules=[immutable_rule("durationSeconds")],
        ),
    ] = timedelta(hours=1)
    verdict: Annotated[
        Verdict | None,
        Field(
            "Approval or refusal. Only somebody else than the requester can decide.", key="decision"
        ),
    ] = None
    end: Annotated[End | None, Field("Ends the access, or withdraws the request, at once.")] = None


@dataclass(frozen=True, kw_only=True)
class AccessRequest(RequestStatus, RequestSpec, Metadata):
    created_at: datetime

    @property
    def subject(self) -> str:
        return f"service {self.service}" if self.service else "the infrastructure"


def request_from(document: ReadOnlyDocument) -> AccessRequest:
    return AccessRequest(
        **metadata_fields(document),
        **read_fields(RequestSpec, document["spec"]),
        **read_fields(RequestStatus, document.get("status")),
    )


def status_of(state: State, log: tuple[Event, ...]) -> Document:
    return write(RequestStatus(state=state, log=truncate_log(log)))


def truncate_log(log: tuple[Event, ...]) -> tuple[Event, ...]:
    """Keeps the first events, which say who asked and who approved."""
    kept = 5
    return log if len(log) <= MAX_LOG_ENTRIES else (*log[:kept], *log[kept - MAX_LOG_ENTRIES :])
