"""Database statements that also reach a replica which has just left the warehouse."""

from __future__ import annotations

import asyncio
from pathlib import Path

import httpx
import pytest

from clickhouse_byoc.ingress.directory import Directory
from clickhouse_byoc.ingress.translator.client import Client
from clickhouse_byoc.ingress.translator.execution import NOT_IN_CLUSTER, execute
from clickhouse_byoc.sql.refusals import EXCEPTION_CODE


def fake_replica(*exists: int) -> httpx.MockTransport:
    """Whether the database exists, before and after the statement."""
    states = iter(exists)

    def answer(request: httpx.Request) -> httpx.Response:
        if request.content.startswith(b"EXISTS"):
            return httpx.Response(200, stream=httpx.ByteStream(b'{"result": %d}' % next(states)))
        headers = {EXCEPTION_CODE: NOT_IN_CLUSTER}
        return httpx.Response(500, headers=headers, stream=httpx.ByteStream(b"no such cluster"))

    return httpx.MockTransport(answer)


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
def test_the_clients_replica_decides(
    tmp_path: Path, statement: bytes, exists: tuple[int, int], succeeds: bool
) -> None:
    client = Client(transport=fake_replica(*exists), address="replica", headers=(), parameters=())
    answer = asyncio.run(execute(client, Directory(tmp_path / "replicas"), statement))
    assert answer.ok == succeeds
