"""One client cannot take the translator's memory or time from the others."""

import asyncio
import cProfile
import gzip
import tracemalloc

import httpx2
import pytest

from clickhouse_byoc.ingress.translator import client, resources
from clickhouse_byoc.sql.forms import StepError, failure
from clickhouse_byoc.sql.limits import MAX_DEPTH, MAX_STATEMENT_BYTES, MAX_TOKENS
from tests.ingress.fake_replica import FakeReplica, FakeWriter, post
from tests.sql.fake_server import CONTEXT

OK, GZIP = b"HTTP/1.1 200", b"content-encoding: gzip\r\n"
SOURCE = {rb"toString\(uuid\), ": [["shop", "s", "", "ReplicatedMergeTree", ""]]}
SHAPES = {
    "union": (b"", b"SELECT %d FROM system.replicas UNION ALL ", b"SELECT 1"),
    "clusters": (b"CREATE VIEW v AS ", b"SELECT 1 FROM cluster('o', t%d) UNION ALL ", b"SELECT 1"),
    "tags": (b"DELETE FROM t WHERE ", b"$t%d$ OR ", b"1"),
    "mutations": (b"ALTER TABLE t ", b"DELETE WHERE a%d IN s, ", b"DELETE WHERE 1"),
    "assignments": (b"ALTER TABLE t DROP COLUMN x, UPDATE ", b"a%d = 1, ", b"b = 1 WHERE 1"),
    "settings": (b"TRUNCATE t SETTINGS ", b"x = %d, alter_sync = 2, ", b"y = 1"),
    "columns": (b"CREATE TABLE t (", b"c%d Array(Int8), ", b"d Int8) ENGINE = Log AS SELECT 1"),
    "copy": (b"INSERT INTO t SELECT ", b"f(c%d), ", b"1 FROM s"),
    "name": (b"TRUNCATE `", b"\\n\\n\\n%d", b"`"),
    "ids": (b"DELETE FROM t ON CLUSTER c WHERE a IN s AND id IN (", b"1%06d,", b"0)"),
}


def statement(shape: str, size: int) -> bytes:
    start, part, end = SHAPES[shape]
    return start + b"".join(part % number for number in range(size)) + end


@pytest.mark.parametrize("shape", SHAPES)
def test_the_number_of_calls_grows_linearly(shape, monkeypatch):
    monkeypatch.setattr(resources, "MAX_INLINE_BYTES", MAX_STATEMENT_BYTES)

    def count_calls(size):
        with cProfile.Profile() as profile:
            assert post(FakeReplica(SOURCE), statement(shape, size)).startswith(OK)
        return sum(each.callcount for each in profile.getstats())

    assert count_calls(500) < 11 * count_calls(50)


@pytest.mark.parametrize(
    ("shape", "size"), [("ids", 300_000), ("name", 400_000), ("columns", 1500), ("mutations", 900)]
)
def test_a_statement_needs_no_more_memory_than_it_has_reserved(shape, size):
    memory, reserved = resources.Memory(), []
    note = {rb"^(DELETE|ALTER|CREATE|TRUNCATE)": lambda: reserved.append(memory.used.total())}
    body = gzip.compress(statement(shape, size))
    post(FakeReplica(SOURCE), gzip.compress(statement(shape, 1)), header=GZIP)  # fills the caches
    tracemalloc.start()
    try:
        assert post(FakeReplica(SOURCE | note), body, header=GZIP, memory=memory).startswith(OK)
        assert tracemalloc.get_traced_memory()[1] < max(reserved)
    finally:
        tracemalloc.stop()
    assert not memory.used


TOO_LARGE = {
    "bytes": b"'%s'" % bytes(MAX_STATEMENT_BYTES),
    "tokens": b"+" * MAX_TOKENS,
    "levels of brackets": b"(" * (MAX_DEPTH + 1),
    "dollar signs": b"$" * (MAX_TOKENS + 1),
    "comments": b"/**/" * (MAX_TOKENS + 1),
}


@pytest.mark.parametrize("unit", TOO_LARGE)
def test_a_statement_above_a_limit_is_refused(unit):
    replica = FakeReplica()
    answer = post(replica, b"DELETE FROM t WHERE " + TOO_LARGE[unit])
    assert answer.startswith(b"HTTP/1.1 413")
    assert unit.encode() in answer
    assert len(replica.sent) == 1


@pytest.mark.parametrize("shape", ["ids", "union", "copy"])
def test_nothing_is_parsed_without_a_login(shape, monkeypatch):
    monkeypatch.setattr(client, "parse_within_limits", None)
    replica = FakeReplica({rb".": failure("516", "Authentication failed").reply})
    assert b"Authentication failed" in post(replica, statement(shape, 20_000))
    assert len(replica.sent) == 1


def test_the_users_max_query_size_applies():
    context = [*CONTEXT[:4], ["1", "0", "1", "12", "180", "true", "false"]]
    replica = FakeReplica({rb"currentDatabase": context})
    assert post(replica, b"DROP TABLE t").startswith(OK)
    assert b"Max query size exceeded" in post(replica, b"DROP TABLE tt")


def test_a_client_that_has_used_up_its_memory_leaves_some_for_others():
    memory = resources.Memory()
    with memory.open_share("a") as first, memory.open_share("a") as second:
        first.reserve(MAX_STATEMENT_BYTES)
        with pytest.raises(StepError):
            second.reserve(2 << 20)
        with memory.open_share("b") as other:
            other.reserve(2 << 20)
    assert not memory.used


@pytest.mark.parametrize("breaks_off", [False, True])
def test_a_result_is_passed_on_as_it_arrives(breaks_off):
    query, writer = b"SELECT * FROM t WHERE query NOT LIKE '%system.replicas%'", FakeWriter()

    async def rows():
        for number in range(1, 10):
            yield bytes(1000)
            assert writer.size > 1000 * number
        if breaks_off:
            raise httpx2.ReadError("reset")

    class Streaming(FakeReplica):
        async def handle_async_request(self, request):
            if request.content == query:
                return httpx2.Response(200, content=rows())
            return await super().handle_async_request(request)

    assert post(Streaming(), query, writer=writer).endswith(b"\r\n0\r\n\r\n") != breaks_off
    assert writer.size > 9000


def test_a_step_is_sent_again_while_the_server_lists_the_last_one():
    replies = iter([failure("216", "already running").reply, "done"])
    assert post(FakeReplica({rb"^DROP": lambda: next(replies)}), b"DROP TABLE t").startswith(OK)


def test_a_statement_ends_when_its_replica_stops_responding(monkeypatch):
    for name in ("PING_S", "PING_TIMEOUT_S", "SILENCE_TIMEOUT_S"):
        monkeypatch.setattr(client, name, 0.01)

    class Freezing(FakeReplica):
        async def handle_async_request(self, request):
            if self.sent:
                await asyncio.Event().wait()
            return await super().handle_async_request(request)

    assert b"does not respond" in post(Freezing(), b"DROP TABLE t")
