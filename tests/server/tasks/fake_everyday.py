"""Users and queries of a service without ClickHouse."""

from dataclasses import replace
from datetime import UTC, datetime
from uuid import UUID

import pytest

from clickhouse_byoc.operations.services.query_runs import (
    Plan,
    QueryRun,
    QueryRuns,
    Running,
    RunningQuery,
)
from clickhouse_byoc.operations.services.users import Users
from clickhouse_byoc.warehouses.server.user_listing import DatabaseUser

TEXT = "SELECT country, count() FROM visits WHERE day >= '2026-05-01' AND page = '<b>' GROUP BY 1"
PASSWORD = "shown-only-once"
ANALYST = DatabaseUser(
    name="o'hara",
    id=str(UUID(int=2)),
    access="read-only",
    databases=("shop",),
    roles=(),
    is_built_in=False,
    methods=("sha256_password",),
)
DEFAULT = replace(
    ANALYST, name="default", id=str(UUID(int=1)), access="admin", databases=(), is_built_in=True
)
COMMON = {"id": "q/1", "user": ANALYST.name, "text": TEXT, "read_rows": 5_000_000}
RUNNING = RunningQuery(
    **COMMON,
    replica="bcdfg0",
    seconds=42,
    expected_rows=0,
    memory_bytes=1 << 28,
    is_cancelled=False,
)
RUN = QueryRun(
    **COMMON,
    hash="1",
    kind="select",
    database="shop",
    started_at=datetime(2026, 5, 4, 12, tzinfo=UTC),
    seconds=1.9,
    read_bytes=1 << 30,
    result_rows=180,
    written_rows=0,
    memory_bytes=210 << 20,
    cache_bytes=40 << 20,
    bucket_bytes=120 << 20,
    granules=611,
    all_granules=12_208,
    error="",
)
PLAN = "ReadFromMergeTree (shop.visits)\n  Indexes:\n    PrimaryKey\n      Granules: 611/12208"


def fake_everyday(patch: pytest.MonkeyPatch) -> list[tuple]:
    """Returns the list to which each change is added."""
    changes: list[tuple] = []

    def change(name: str, result: object):
        return lambda _, *arguments: changes.append((name, *arguments)) or result

    patch.setattr(Users, "all", lambda _: [DEFAULT, ANALYST])
    patch.setattr(Users, "create", change("create", (ANALYST, PASSWORD)))
    patch.setattr(Users, "rotate_password", change("rotate", (ANALYST, PASSWORD)))
    patch.setattr(Users, "drop", change("drop", ANALYST))
    patch.setattr(
        QueryRuns, "running", lambda _: Running(queries=(RUNNING,), silent_replicas=("x",))
    )
    patch.setattr(QueryRuns, "cancel", change("cancel", None))
    patch.setattr(QueryRuns, "read_log", lambda *_, **__: [RUN])
    patch.setattr(QueryRuns, "explain", lambda *_: Plan(text=PLAN))
    return changes
