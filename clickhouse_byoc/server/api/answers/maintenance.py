"""Answers about the connections, versions and keys of a service."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import date, datetime
from typing import Literal

from clickhouse_byoc.server.api.answers.base import Answer


class Route(Answer):
    reach: Literal["public", "private", "privateLink", "cluster", "unknown"]
    """From where it works."""
    host: str
    ports: Mapping[str, int]
    """By protocol."""
    source_ranges: Sequence[str]
    """The networks that its load balancer admits."""


class CallerAdmission(Answer):
    address: str | None = None
    is_comparable: bool
    """Whether the load balancer can see a client with this address."""
    on_allowlist: bool | None = None
    in_source_ranges: bool | None = None


class Connection(Answer):
    routes: Sequence[Route]
    migrations_host: str | None = None
    """For tools that change the schema."""
    ca_certificate: str | None = None
    """The certificate that clients must trust, if the deployment has published one."""
    caller: CallerAdmission | None = None


class ServiceInUpgrade(Answer):
    name: str
    is_this_service: bool
    is_settled: bool
    """Whether it is not being changed."""


class Release(Answer):
    version: str
    released_on: date


class Version(Answer):
    version: str | None = None
    pinned_version: str | None = None
    support_ends_on: date | None = None
    is_observed: bool
    """Whether the controller has seen the last change."""
    waits_because: str | None = None
    problem: str | None = None
    services: Sequence[ServiceInUpgrade]
    releases: Sequence[Release]
    """Newest first."""


class UpgradeEstimate(Answer):
    version: str
    direction: Literal["none", "upgrade", "downgrade"]
    is_listed: bool
    """Whether the deployment knows the version. Otherwise its image may not exist."""
    starts_at: datetime | None = None
    """When the upgrade window opens. Absent if it starts at once."""
    duration: str | None = None
    """In words."""
    support_ends_on: date | None = None


class DataKey(Answer):
    number: int
