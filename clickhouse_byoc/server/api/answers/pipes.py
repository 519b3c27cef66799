"""Answers about pipes. Their sections are those of the requests, without credentials."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any
from uuid import UUID

from clickhouse_byoc.server.api.answers.base import Added, Answer
from clickhouse_byoc.server.api.pipes import bodies


class BadFile(Answer):
    path: str
    error: str


class PipeProgress(Answer):
    reason: str | None = None
    message: str | None = None
    deleting: bool | None = None
    replicas: int | None = None
    """Replicas that read from the source."""
    rows_per_minute: int | None = None
    bad_records: int | None = None
    """Records that went to the error table in the last hour."""
    lag_messages: int | None = None
    lag_seconds: int | None = None
    """The age of the oldest file or change that is waiting."""
    slot_bytes: int | None = None
    """Log that PostgreSQL keeps for the replication slot."""
    slot_limit_bytes: int | None = None
    files_loaded: int | None = None
    files_waiting: int | None = None
    files_failed: int | None = None
    files_identical: int | None = None
    files_overwritten: int | None = None
    """Loaded files that have changed since, and are not loaded again."""
    measured_at: datetime | None = None
    """When the oldest of these figures was measured."""
    bad_files: Sequence[BadFile] | None = None
    overwritten_files: Sequence[str] | None = None
    """The keys of the files that were overwritten last."""


class PipeFact(Answer):
    name: str
    value: str


class PipeListing(Answer):
    title: str
    columns: Sequence[str]
    rows: Sequence[Sequence[str]]
    note: str


class PipeDetails(Answer):
    """What `byoc pipe show` prints. The wording is for people, and can change."""

    facts: Sequence[PipeFact]
    listings: Sequence[PipeListing]
    """Fields and files that need attention."""


class PipeRetry(Answer):
    """A pipe from a bucket has none of these fields: it reads its bad files in the background."""

    messages_loaded: int | None = None
    messages_rejected: int | None = None
    """Messages that stay in the error table."""
    error: str | None = None
    """The error of one of them."""


class Pipe(Answer):
    id: UUID
    service_id: UUID
    name: str
    object_name: Added[str]
    state: str
    """Such as `Provisioning`, `Running`, `Degraded`, `Stopped`, `Completed` or `Failed`."""
    progress: Added[PipeProgress]
    details: Added[PipeDetails]
    source: bodies.Source
    destination: bodies.Destination
    field_mappings: Sequence[bodies.FieldMapping]
    scaling: bodies.Scaling
    settings: bodies.Settings
    created_at: datetime
    updated_at: datetime


class WorkloadIdentity(Answer):
    supported: bool
    """Always false."""


class PipeContext(Answer):
    gcp_workload_identity: WorkloadIdentity


class SourceField(Answer):
    name: str
    type: str
    optional: bool


class SourceSchema(Answer):
    fields: Sequence[SourceField]
    rows: Added[Sequence[Sequence[Any]]]
    """The first rows, each in the order of the fields."""
