"""Packs a folder as a compressed layer with a reproducible digest."""

from __future__ import annotations

import gzip
import hashlib
import io
import tarfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import IO

EPOCH_S = 0
"""Timestamps are fixed, so that the digest depends only on the content."""


@dataclass(frozen=True, kw_only=True)
class Layer:
    digest: str
    """Digest of the compressed file, used by registries."""
    diff_id: str
    """Digest of the uncompressed tar file, used in the image's configuration."""
    size_bytes: int


class HashingWriter(io.RawIOBase):
    """Computes the digest of everything that is written through it."""

    def __init__(self, target: IO[bytes]) -> None:
        self._target = target
        self._hash = hashlib.sha256()
        self.size_bytes = 0

    def writable(self) -> bool:
        return True

    def write(self, data: bytes) -> int:  # type: ignore[override]  # as all of Python's own writers
        self._hash.update(data)
        self.size_bytes += len(data)
        self._target.write(data)
        return len(data)

    @property
    def digest(self) -> str:
        return f"sha256:{self._hash.hexdigest()}"


def write_layer(root: Path, file: Path) -> Layer:
    """Everything below `root`, owned by root; special files are skipped."""
    with file.open("wb") as opened:
        outer = HashingWriter(opened)
        with gzip.GzipFile(
            filename="", mode="wb", fileobj=outer, compresslevel=6, mtime=0
        ) as zipped:
            inner = HashingWriter(zipped)  # type: ignore[arg-type]  # GzipFile writes bytes, as IO does
            with tarfile.open(fileobj=inner, mode="w|", format=tarfile.GNU_FORMAT) as tar:
                for path in below(root):
                    add(tar, path, path.relative_to(root).as_posix())
    return Layer(digest=outer.digest, diff_id=inner.digest, size_bytes=outer.size_bytes)


def below(folder: Path) -> Iterator[Path]:
    """Sorted, so that the order does not depend on the file system; folders come before their
    content."""
    for path in sorted(folder.iterdir()):
        yield path
        if path.is_dir() and not path.is_symlink():
            yield from below(path)


def add(tar: tarfile.TarFile, path: Path, name: str) -> None:
    member = tarfile.TarInfo(name)
    member.mtime = EPOCH_S
    if path.is_symlink():
        member.type, member.mode = tarfile.SYMTYPE, 0o777
        member.linkname = str(path.readlink())
        tar.addfile(member)
    elif path.is_dir():
        shared = path.stat().st_mode & 0o1000  # /tmp
        member.type, member.mode = tarfile.DIRTYPE, 0o1777 if shared else 0o755
        tar.addfile(member)
    elif path.is_file():
        status = path.stat()
        member.mode = 0o755 if status.st_mode & 0o100 else 0o644
        member.size = status.st_size
        with path.open("rb") as file:
            tar.addfile(member, file)
