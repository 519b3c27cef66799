"""Answers about backups and storage."""

from __future__ import annotations

from datetime import datetime
from typing import Literal
from uuid import UUID

from pydantic import Field

from clickhouse_byoc.server.api.answers.base import Answer


class BackupBucket(Answer):
    bucket_provider: Literal["AWS"]
    bucket_path: str
    iam_role_arn: str
    iam_role_session_name: str | None = None


class Backup(Answer):
    id: UUID
    service_id: UUID
    backup_name: str
    status: Literal["in_progress", "done", "error"]
    type: Literal["full", "incremental"] | None = None
    started_at: datetime | None = None
    finished_at: datetime | None = None
    duration_in_seconds: float | None = None
    size_in_bytes: int | None = None
    bucket: BackupBucket | None = None
    """Only for a bucket of your own that is accessed with a role."""


class BackupSchedule(Answer):
    backup_period_in_hours: int
    backup_retention_period_in_hours: int
    backup_start_time: str | None = None


class Sweep(Answer):
    name: str
    objects: int
    bytes: int


class StorageReport(Answer):
    measured_at: datetime
    data_bytes: int
    """The size of the tables."""
    stored_bytes: int
    """What the warehouse takes in the bucket."""
    stored_objects: int
    shared_bytes: int
    """In objects that several replicas refer to."""
    garbage_bytes: int
    """In objects that no replica refers to."""
    garbage_objects: int
    missing_objects: int
    """Objects that a replica refers to and the bucket does not have."""
    unconfirmed_objects: int
    missing_examples: list[str]
    kept_because: str | None = None
    """Why the garbage was not deleted."""
    sweep: Sweep | None = None


class Storage(Answer):
    seeding: bool
    garbage: Literal["report", "delete"] | None = None
    report: StorageReport | None = None
    """The result of the collector's last pass."""
    last_sweep: Sweep | None = None
    """The last deletion of garbage."""
    pass_: str | None = Field(default=None, alias="pass")
    """What the collector is doing or waiting for."""
    next_pass_at: datetime | None = None
