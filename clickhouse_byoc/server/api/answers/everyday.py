"""Answers about database users, single queries, saved queries and restored tables."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Literal
from uuid import UUID

from clickhouse_byoc.server.api.answers.base import Answer


class DatabaseUser(Answer):
    id: UUID
    name: str
    access: Literal["read-only", "read-write", "schema", "admin", "custom"]
    """`custom` stands for other grants or roles, which `SHOW GRANTS` lists."""
    databases: Sequence[str]
    """Those on which it has grants. Empty if they are on all, or if it has none."""
    roles: Sequence[str]
    is_built_in: bool
    """Whether it is defined in a file of the servers, so that these operations cannot change it."""
    methods: Sequence[str]
    """How it logs in, as in `system.users`."""


class UserWithPassword(DatabaseUser):
    password: str
    """It is shown only once."""


class RunningQuery(Answer):
    id: str
    replica: str
    user: str
    text: str
    seconds: float
    read_rows: int
    expected_rows: int
    """The server's estimate of all rows to read."""
    memory_bytes: int
    is_cancelled: bool


class RunningQueries(Answer):
    queries: Sequence[RunningQuery]
    """The longest first."""
    silent_replicas: Sequence[str]
    """They did not answer, so their queries are missing."""


class QueryRun(Answer):
    id: str
    hash: str
    """That of its shape."""
    text: str
    kind: str
    user: str
    database: str
    started_at: datetime
    seconds: float
    read_rows: int
    read_bytes: int
    """Uncompressed."""
    result_rows: int
    written_rows: int
    memory_bytes: int
    cache_bytes: int
    """Read from the cache on the replica's volume."""
    bucket_bytes: int
    granules: int
    """Those that the indexes left to read."""
    all_granules: int
    error: str


class ExplainedRun(QueryRun):
    plan: str
    """`EXPLAIN indexes = 1`, for today's tables."""
    plan_problem: str
    """Why there is no plan."""


class SavedQuery(Answer):
    id: UUID
    name: str
    sql: str
    updated_at: datetime


class TableRestore(Answer):
    state: Literal["in_progress", "done", "failed"]
    backup_name: str
    source: str
    """The table or the database in the backup."""
    target: str
    progress: str
    """The current step, for people."""
    error: str | None = None
    read_bytes: int
    total_bytes: int
    rows: int
    tables: Sequence[str]
    """By their names in the backup."""
    views: Sequence[str]
    """With dictionaries, and tables that have no rows of their own."""
    skipped: Sequence[str]
    """Objects that are not restored, each with the reason."""
    missing: Sequence[str]
    """Objects that have failed, each with the reason. The state is then `failed`."""
    warnings: Sequence[str]
    """Such as a TTL that removes restored rows, or the row policies that a copy has got."""
    started_at: datetime | None = None
    finished_at: datetime | None = None
