"""Properties that hold for any bytes. With atheris installed, this fuzzes one of them:

python -m tests.ingress.fuzzing lexer|rewriting|requests|answers FOLDER -max_total_time=600
"""

import asyncio
import gc
import sys
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from types import FunctionType

from clickhouse_byoc.ingress.translator import native_protocol as protocol
from clickhouse_byoc.ingress.translator.http_session import HttpSession
from clickhouse_byoc.ingress.translator.native_connections import Connection
from clickhouse_byoc.ingress.translator.native_link import Link
from clickhouse_byoc.ingress.translator.native_protocol import PacketReader, Query, Setting, string
from clickhouse_byoc.ingress.translator.native_session import NativeSession
from clickhouse_byoc.ingress.translator.resources import Memory
from clickhouse_byoc.sql.forms import Form, StepError
from clickhouse_byoc.sql.lexer import tokens
from clickhouse_byoc.sql.recognition import needs_translator
from clickhouse_byoc.sql.script import split
from clickhouse_byoc.sql.statement import Statement, quote, unquote
from tests.ingress.fake_replica import (
    FakeDirectory,
    FakeReplica,
    FakeWriter,
    own_frame,
    post,
    stream_of,
)
from tests.sql.inserts import COPIES, OWN_ROWS

STATEMENTS = [
    *map(str.encode, (*COPIES, *OWN_ROWS)),
    b"CREATE OR REPLACE TABLE d.t ON CLUSTER c (a Int8) ENGINE = Log() AS SELECT 1 COMMENT 'x';",
    b"CREATE TABLE t ENGINE MergeTree ORDER BY a SETTINGS non_replicated_deduplication_window = 1",
    b"CREATE TABLE IF NOT EXISTS {t:Identifier} CLONE AS s ENGINE = Distributed(c, d, s)",
    b"CREATE MATERIALIZED VIEW v ENGINE = Log POPULATE AS SELECT $x$ ; $x$ FROM merge('s')",
    b"CREATE DATABASE IF NOT EXISTS d ON CLUSTER c ENGINE = Replicated('a', 'b', '{replica}')",
    b"ALTER TABLE t RENAME COLUMN a TO b, UPDATE b = 1 WHERE b IN s SETTINGS alter_sync = 2",
    b"ALTER TABLE t ATTACH PARTITION 1, RESET SETTING non_replicated_deduplication_window",
    b"INSERT INTO t SETTINGS insert_deduplication_token = 'a' VALUES (1)",
    b"ALTER TABLE t MOVE PARTITION 1 TO TABLE `s\\x00`",
    b"DELETE FROM t WHERE dictHas('s', a) OR a IN (%s2) FORMAT Native" % (b"1," * 40),
    b"RENAME TABLE IF EXISTS a TO b, c TO a",
    b"RENAME DATABASE a TO {b:Identifier}",
    b"DROP DATABASE IF EXISTS d SYNC SETTINGS max_table_size_to_drop = 1",
    b"TRUNCATE ALL TABLES FROM IF EXISTS d NOT LIKE 'a' SETTINGS a = 1",
    b"SELECT system.replicas.table FROM system.replicas JOIN cluster(c, system.clusters) x",
    b"SYSTEM RELOAD DICTIONARY ON CLUSTER c s",
    b"GRANT ON CLUSTER c SELECT ON t TO u",
    b"UPDATE t SET a = 1 WHERE a IN (s)",
]
QUERY = Query(
    revision=protocol.REVISION,
    id=b"id",
    client_info=(b"\1" + bytes(11) + b"\1", string(b"ada"), bytes(12)),
    settings=[Setting(b"max_threads", b"2"), Setting(b"SQL_tenant", b"'x'", 2)],
    stage=b"\0\2",
    compressed=False,
    parameters=[Setting(b"p", b"'1'", 2)],
)
BLOCK = protocol.PLAIN_EMPTY_BLOCK[2:10] + b"\1\1\1a" + string(b"Nullable(String)") + b"\0\0\1x"
KNOWN = {
    rb"toString\(uuid\), ": [["shop", "s", "", "ReplicatedMergeTree", ""]],
    rb"^SELECT.*loading_dependent": [["t", "TABLE", "1", ""]],
    rb"^SELECT.*system.columns": ["a"],
}


def check_lexer(text: bytes) -> None:
    assert b"".join(each.text for each in tokens(text)) == text
    assert b"".join(each.source for each in split(text)) == text
    assert unquote(quote(text)) == text
    ends = {each.end for each in tokens(text)}
    assert all(each.end in ends for each in Statement.parse(text).tokens)


def check_rewriting(text: bytes) -> None:
    """Every request gets an answer, even from a server that accepts any syntax."""
    needs_translator(text)
    assert post(FakeReplica(KNOWN), text).startswith(b"HTTP/1.1 ")


def link_to(answers: bytes) -> Link:
    return Link(
        address="a.invalid",
        reader=stream_of(answers),
        writer=FakeWriter(),
        revision=protocol.REVISION,
    )


def check_requests(content: bytes) -> None:
    """Up to a statement for the translator, the replica gets exactly what the client has sent."""

    async def serve() -> None:
        connection = Connection(
            http=HttpSession(
                transport=FakeReplica(), address="a.invalid", headers=(), parameters=()
            ),
            directory=FakeDirectory(),
            memory=Memory(),
            source="",
            packets=PacketReader(stream_of(content), 1 << 20),
            link=link_to(b""),
            to_client=FakeWriter(),
        )
        with (
            suppress(
                protocol.ProtocolError, asyncio.IncompleteReadError, StepError, ConnectionError
            ),
            connection.memory.open_share("") as share,
        ):
            try:
                query, text = await connection.forward_requests(share)
            finally:
                assert content.startswith(connection.link.writer.start)
            again = PacketReader(stream_of(query.encode(text)[1:]), 1 << 20)
            assert await protocol.read_query(again, query.revision) == query
            await connection.serve_query(query, text, share)

    asyncio.run(serve())


def check_answers(content: bytes) -> None:
    """The client gets only bytes of the server. The first byte says whether they are compressed."""

    async def send() -> None:
        session = NativeSession(
            query=replace(QUERY, compressed=content[:1] == b"\1"),
            empty_block=b"",
            link=link_to(content[1:]),
            to_client=FakeWriter(),
        )
        answer = await session.send(Form(b"DROP TABLE t"))
        assert (
            content[1:].startswith(session.to_client.start + b"\5" * answer.ok)
            or b"\x85" in content
        )
        assert answer.ok or content not in ANSWERS[:2]

    asyncio.run(send())


REQUESTS = [b"\4" + QUERY.encode(each) + protocol.PLAIN_EMPTY_BLOCK for each in STATEMENTS[7:13]]
ANSWERS = [
    b"\0\1\0" + BLOCK + protocol.no_progress(protocol.REVISION) + b"\5",
    b"\1\1\0" + own_frame(BLOCK[:9]) + own_frame(BLOCK[9:]) + b"\x0e\0" + BLOCK + b"\5",
    b"\0" + protocol.exception(60, "no such table"),
]
TARGETS = {
    "lexer": (check_lexer, STATEMENTS),
    "rewriting": (check_rewriting, STATEMENTS),
    "requests": (check_requests, REQUESTS),
    "answers": (check_answers, ANSWERS),
}


def main() -> None:
    import atheris

    check, samples = TARGETS[sys.argv[1]]
    for number, sample in enumerate(samples):
        Path(sys.argv[2], f"sample-{number}").write_bytes(sample)
    for each in gc.get_objects():
        if type(each) is FunctionType and str(each.__module__).startswith("clickhouse_byoc."):
            atheris.instrument_func(each)
    atheris.Setup(sys.argv[1:], check)
    atheris.Fuzz()


if __name__ == "__main__":
    main()
