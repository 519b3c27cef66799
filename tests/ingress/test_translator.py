"""Parts of the translator that need no server."""

from __future__ import annotations

import asyncio
import gc
import gzip
import zlib
from compression import zstd
from functools import partial
from tempfile import TemporaryDirectory

import lz4.frame
import pytest

from clickhouse_byoc.contract.ingress import IngressFiles
from clickhouse_byoc.ingress.directory import Replica
from clickhouse_byoc.ingress.translator import native_connections, native_link
from clickhouse_byoc.ingress.translator import native_protocol as protocol
from clickhouse_byoc.ingress.translator.attaching import (
    check_attached,
    check_current,
    detached_versions,
)
from clickhouse_byoc.ingress.translator.compression import (
    FRAME_HEADER,
    OWN_FRAMES,
    STORED,
    ZSTD,
    decompress,
)
from clickhouse_byoc.ingress.translator.server import Translator
from clickhouse_byoc.sql.context import Table
from clickhouse_byoc.sql.forms import StepError, failure, run_steps
from tests.ingress.fake_replica import own_frame

TEXT = b"DROP TABLE t" + b" " * 5000
ROOM = 8 << 20


def zstd_stream(text: bytes) -> bytes:
    """Its header does not have the size."""
    writer = zstd.ZstdCompressor()
    return writer.compress(text) + writer.flush()


@pytest.mark.parametrize(
    ("encoding", "compress"),
    [
        (b"gzip", gzip.compress),
        (b"deflate", zlib.compress),
        (b"ZSTD", zstd.compress),
        (b"zstd", zstd_stream),
        (b"lz4", lz4.frame.compress),
    ],
)
def test_only_one_whole_frame_of_limited_size_is_read(encoding, compress):
    body = compress(TEXT)
    assert decompress(encoding, body, ROOM) == TEXT
    for other in (body[:-1], body + body, body + b"x", b"", TEXT, compress(bytes(ROOM + 1))):
        assert decompress(encoding, other, ROOM) is None


def test_the_frames_of_clickhouse_are_read_if_they_are_whole_and_of_limited_size():
    body = own_frame(TEXT[:5]) + own_frame(TEXT[5:])
    assert decompress(OWN_FRAMES, body, len(TEXT)) == TEXT
    for other in (body[:-1], body + body, body + b"x", b"", TEXT, bytes(25)):
        assert decompress(OWN_FRAMES, other, len(TEXT)) is None


@pytest.mark.parametrize(
    ("method", "packed"), [(ZSTD, zstd.compress(TEXT)), (STORED, TEXT)], ids=["zstd", "none"]
)
def test_a_frame_is_read_only_with_a_known_method_and_its_true_size(method, packed):
    def read(method: int, size: int) -> bytes | None:
        frame = FRAME_HEADER.pack(method, len(packed) + 9, size) + packed
        return decompress(OWN_FRAMES, frame, ROOM)

    assert read(method, len(TEXT)) == TEXT
    assert read(method, len(TEXT) - 1) is read(method, len(TEXT) + 1) is read(1, len(TEXT)) is None


@pytest.mark.parametrize("turns", range(8))
def test_nothing_is_logged_if_a_native_client_closes_while_the_translator_stops(
    monkeypatch, caplog, turns
):
    """`turns` of the event loop lie between the two."""
    version = protocol.string(b"any") + b"\1\1" + protocol.number(protocol.REVISION)

    async def replica(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        await reader.read(100)
        writer.write(b"\0" + version + protocol.string(b"UTC") + protocol.string(b"a"))
        open_writers.append(writer)

    async def connect_and_close(path: str) -> None:
        server = await asyncio.start_server(replica, "127.0.0.1", 0)
        monkeypatch.setattr(native_link, "TCP_PORT", server.sockets[0].getsockname()[1])
        serve = partial(Translator(IngressFiles()).serve, native_connections.serve_native)
        translator = await asyncio.start_unix_server(serve, path)
        reader, writer = await asyncio.open_unix_connection(path)
        writer.write(b"PROXY TCP4 127.0.0.1 127.0.0.1 1 2\r\n\0" + version + b"\0\0\0")
        assert await reader.read(100)
        writer.close()
        for _ in range(turns):
            await asyncio.sleep(0)
        for each in (server, translator, *open_writers):
            each.close()

    open_writers: list[asyncio.StreamWriter] = []
    with TemporaryDirectory() as folder:  # the path of a socket has to be short
        asyncio.run(connect_and_close(f"{folder}/native"))
    gc.collect()
    assert [each.message for each in caplog.records if each.levelname == "ERROR"] == []


def test_detached_data_is_unknown_without_a_grant_and_other_errors_stop_an_attach():
    def read(code: str) -> object:
        steps = detached_versions([Table(database="d", name="t")])
        return run_steps(steps, lambda _: failure(code, "the reason").reply)

    assert read("497") is None
    for code in ("241", "210"):
        with pytest.raises(StepError) as raised:
            read(code)
        assert "Repeat the statement. The cause is: the reason" in raised.value.reply.text


def test_an_attach_names_the_replica_whose_detached_data_the_clients_replica_lacks():
    other = Replica(name="w-s-k3x", address="b", client_service="w-s", warehouse="w", serving=True)
    june, july = ((Table(database="d", name="t"), month) for month in ("6", "7"))
    others = [(other, {june: 5, july: 2})]
    check_current({june: 5}, others)
    check_attached({june: 5}, {}, others)
    with pytest.raises(StepError) as outdated:
        check_current({june: 4}, others)
    assert "(partition IDs 6)" in outdated.value.reply.text
    with pytest.raises(StepError) as missing:
        check_attached({june: 5}, {june: 5}, others)
    assert "(partition IDs 7)" in missing.value.reply.text
    assert "`byoc sql s --replica k3x`" in missing.value.reply.text
