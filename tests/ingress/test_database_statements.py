"""Database statements that also reach a replica which has just left the warehouse."""

from __future__ import annotations

import pytest

from clickhouse_byoc.ingress.translator.execution import NOT_IN_CLUSTER
from clickhouse_byoc.sql.forms import Reply
from tests.ingress.fake_replica import FakeReplica, post


@pytest.mark.parametrize(
    ("statement", "exists", "succeeds"),
    [
        (b"DROP DATABASE d", (1, 0), True),
        (b"CREATE DATABASE d", (0, 1), True),
        (b"RENAME DATABASE d TO e", (1, 1), True),
        (b"DROP DATABASE d", (1, 1), False),
        (b"CREATE DATABASE d", (0, 0), False),
        (b"ALTER DATABASE d MODIFY COMMENT ''", (1, 1), False),
    ],
)
def test_the_clients_replica_decides(statement, exists, succeeds):
    """`exists` says whether the database does, before and after the statement."""
    states = iter(exists)
    replica = FakeReplica(
        {
            rb"any\(engine": lambda: "Replicated" * next(states),
            rb"ON CLUSTER": Reply(NOT_IN_CLUSTER, "no such cluster"),
        }
    )
    assert post(replica, statement).startswith(b"HTTP/1.1 200") == succeeds
