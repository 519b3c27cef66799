"""Decompresses the body of a short request, to see its statement."""

from __future__ import annotations

import zlib

import lz4.frame
import zstandard

GZIP_OR_DEFLATE = zlib.MAX_WBITS | 32


def decompress(encoding: bytes, body: bytes, max_bytes: int) -> bytes | None:
    """Returns None unless the body is exactly one whole frame, with at most `max_bytes` in it."""
    try:
        if encoding.lower() == b"zstd":
            return decompress_zstd(body, max_bytes)
        is_lz4 = encoding.lower() == b"lz4"
        reader = lz4.frame.LZ4FrameDecompressor() if is_lz4 else zlib.decompressobj(GZIP_OR_DEFLATE)
        text: bytes = reader.decompress(body, max_bytes)
    except (zlib.error, zstandard.ZstdError, RuntimeError):  # lz4 has no class of its own
        return None
    return text if reader.eof and not reader.unused_data else None


def decompress_zstd(body: bytes, max_bytes: int) -> bytes | None:
    """The library limits the output only of a stream, and finds the end only of a whole frame."""
    decompressor = zstandard.ZstdDecompressor(max_window_size=max_bytes)
    if len(decompressor.stream_reader(body).read(max_bytes + 1)) > max_bytes:
        return None
    reader = decompressor.decompressobj()
    text = reader.decompress(body)
    return text if reader.eof and not reader.unused_data else None
