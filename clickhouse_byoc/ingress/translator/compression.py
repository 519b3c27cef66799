"""Decompresses the body of a short request, to see its statement."""

from __future__ import annotations

import struct
import zlib
from compression import zstd

import lz4.block
import lz4.frame

GZIP_OR_DEFLATE = zlib.MAX_WBITS | 32
OWN_FRAMES = b"clickhouse"
"""Stands for the encoding of `decompress=1` and of the native protocol."""
FRAME_HEADER = struct.Struct("<16xBII")
"""A checksum, the method, the size without that checksum, and the size of the content."""
CHECKSUM_BYTES = 16
STORED, LZ4, ZSTD = 0x02, 0x82, 0x90
ZSTD_OPTIONS = {zstd.DecompressionParameter.window_log_max.value: 23}
"""A window of 8 MiB at most."""
ERRORS = (zlib.error, zstd.ZstdError, lz4.block.LZ4BlockError, RuntimeError, struct.error)
"""`lz4.frame` has no class of its own."""


def decompress(encoding: bytes, body: bytes, max_bytes: int) -> bytes | None:
    """Returns None unless the body is whole, with at most `max_bytes` in it."""
    try:
        if encoding == OWN_FRAMES:
            return decompress_frames(body, max_bytes)
        if encoding.lower() == b"zstd":
            return decompress_zstd(body, max_bytes)
        is_lz4 = encoding.lower() == b"lz4"
        reader = lz4.frame.LZ4FrameDecompressor() if is_lz4 else zlib.decompressobj(GZIP_OR_DEFLATE)
        text: bytes = reader.decompress(body, max_bytes)
    except ERRORS:
        return None
    return text if reader.eof and not reader.unused_data else None


def decompress_zstd(body: bytes, max_bytes: int) -> bytes | None:
    reader = zstd.ZstdDecompressor(options=ZSTD_OPTIONS)
    text = reader.decompress(body, max_bytes + 1)
    return text if len(text) <= max_bytes and reader.eof and not reader.unused_data else None


def decompress_frames(body: bytes, max_bytes: int) -> bytes | None:
    """The checksums are not compared: TLS has protected these bytes."""
    text, start = bytearray(), 0
    while start < len(body):
        method, size, content_size = FRAME_HEADER.unpack_from(body, start)
        first, start = start + FRAME_HEADER.size, start + CHECKSUM_BYTES + size
        if not first <= start <= len(body) or len(text) + content_size > max_bytes:
            return None
        content: bytes | None = body[first:start] if method == STORED else None
        if method == LZ4:
            content = lz4.block.decompress(body[first:start], uncompressed_size=content_size)
        elif method == ZSTD:
            content = decompress_zstd(body[first:start], content_size)
        if content is None or len(content) != content_size:
            return None
        text += content
    return bytes(text) or None
