"""Requests for access, the access policy and credentials, as callers see them."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta

from clickhouse_byoc.contract.access_policy import policy_from
from clickhouse_byoc.contract.documents import ReadOnlyDocument
from clickhouse_byoc.contract.timestamps import parse_optional_timestamp


@dataclass(frozen=True, kw_only=True)
class AccessEvent:
    at: datetime | None
    by: str
    what: str


@dataclass(frozen=True, kw_only=True)
class AccessRequestView:
    name: str
    requester: str
    service: str
    """Empty if the request is for the infrastructure."""
    scopes: tuple[str, ...]
    reason: str
    duration_seconds: int
    phase: str
    """Pending, Approved, Denied, Active, Ended or Expired."""
    phase_reason: str
    message: str
    decided_by: str
    decided_at: datetime | None
    in_advance: bool
    expires_at: datetime | None
    ended_at: datetime | None
    log: tuple[AccessEvent, ...]
    created_at: datetime | None


@dataclass(frozen=True, kw_only=True)
class AccessPolicyView:
    mode: str
    """Approve requests in advance: always, never or in a window."""
    start: datetime | None
    duration_seconds: int | None
    end: datetime | None
    set_by: str
    allowed: bool
    """Whether a request would be approved in advance now."""


@dataclass(frozen=True, kw_only=True)
class SqlCredentials:
    host: str
    """The host name inside the cluster."""
    tailnet_host: str | None = None
    """The host to use through the Tailscale router, if the deployment has one."""
    user: str
    password: str = field(repr=False)


@dataclass(frozen=True, kw_only=True)
class Credentials:
    """Either may be absent, depending on the scopes."""

    expires_at: datetime | None
    kubeconfig: str | None = field(repr=False)
    sql: SqlCredentials | None
    monitoring: dict[str, str] = field(default_factory=dict)
    """URLs in the tailnet, by program."""


def access_request_view(document: ReadOnlyDocument) -> AccessRequestView:
    meta, spec = document["metadata"], document["spec"]
    status: ReadOnlyDocument = document.get("status") or {}
    return AccessRequestView(
        name=meta["name"],
        requester=spec["requester"],
        service=spec.get("service", ""),
        scopes=tuple(spec["scopes"]),
        reason=spec["reason"],
        duration_seconds=spec["durationSeconds"],
        phase=status.get("phase", "Pending"),
        phase_reason=status.get("reason", ""),
        message=status.get("message", ""),
        decided_by=status.get("decidedBy", ""),
        decided_at=parse_optional_timestamp(status.get("decidedAt")),
        in_advance=status.get("inAdvance", False),
        expires_at=parse_optional_timestamp(status.get("expiresAt")),
        ended_at=parse_optional_timestamp(status.get("endedAt")),
        log=tuple(
            AccessEvent(at=parse_optional_timestamp(each["at"]), by=each["by"], what=each["what"])
            for each in status.get("log") or ()
        ),
        created_at=parse_optional_timestamp(meta.get("creationTimestamp")),
    )


def access_policy_view(
    document: ReadOnlyDocument | None, now: datetime | None = None
) -> AccessPolicyView:
    policy = policy_from(document)
    length: timedelta | None = policy.end - policy.start if policy.end and policy.start else None
    return AccessPolicyView(
        mode=policy.mode.value,
        start=policy.start,
        duration_seconds=int(length.total_seconds()) if length else None,
        end=policy.end,
        set_by=policy.set_by,
        allowed=policy.allows(now or datetime.now(UTC)),
    )
