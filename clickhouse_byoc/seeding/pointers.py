"""The files that a server keeps on its volume for a disk in object storage.

Each file of a part is a small pointer with the keys of its objects and a count of further links.
The server deletes the objects when it removes a pointer whose count is 0. The format is not a
public interface of ClickHouse, so anything but the one known version is refused.
"""

import os
import re
from collections.abc import Iterator
from dataclasses import dataclass

VERSION = 5
"""The first version in which keys are complete. Earlier ones are relative to a disk's prefix."""
LAYOUT = re.compile(
    rb"(?P<count>\d+)\t(?P<size>\d+)\n(?P<objects>(?:\d+\t[^\\\t\n]+\n)*)"
    rb"(?P<links>\d+)\n(?P<read_only>[01])\n(?P<inline>[^\n]*)\n"
)
"""Matches what follows the version line. A key with an escaped character does not match."""


class PointerError(ValueError):
    """A file is not a pointer of the known version."""


@dataclass(frozen=True, kw_only=True, slots=True)
class StoredObject:
    key: str
    """The key is relative to the bucket's root or to the disk's prefix: see `StorageType`."""
    size_bytes: int


@dataclass(frozen=True, kw_only=True, slots=True)
class Pointer:
    objects: tuple[StoredObject, ...]
    """An empty file has no objects."""
    links: int = 0
    """Hard links to the file, besides the first."""
    read_only: bool = False
    inline: bytes = b""
    """Content that is in no object, escaped as in the file."""


def parse_pointer(content: bytes) -> Pointer:
    version, _, rest = content.partition(b"\n")
    if version != b"%d" % VERSION:
        found = version[:20].decode(errors="replace")
        raise PointerError(f"its format is {found!r}, and only {VERSION} is known")
    match = LAYOUT.fullmatch(rest)
    if match is None or not match["objects"].isascii():
        raise PointerError(f"it does not have the layout of format {VERSION}")
    rows = (line.split("\t") for line in match["objects"].decode().split("\n")[:-1])
    objects = tuple(StoredObject(key=key, size_bytes=int(size)) for size, key in rows)
    if (int(match["count"]), int(match["size"])) != (len(objects), total_bytes(objects)):
        raise PointerError("its totals do not agree with its objects")
    return Pointer(
        objects=objects,
        links=int(match["links"]),
        read_only=match["read_only"] == b"1",
        inline=match["inline"],
    )


def render_pointer(pointer: Pointer) -> bytes:
    lines = [
        f"{VERSION}",
        f"{len(pointer.objects)}\t{total_bytes(pointer.objects)}",
        *(f"{each.size_bytes}\t{each.key}" for each in pointer.objects),
        f"{pointer.links}",
        f"{pointer.read_only:d}",
    ]
    return "\n".join(lines).encode() + b"\n" + pointer.inline + b"\n"


def links_offset(pointer: Pointer) -> int:
    """Returns the offset of the count of links in the file."""
    lines = render_pointer(pointer).split(b"\n")
    return sum(len(line) + 1 for line in lines[: 2 + len(pointer.objects)])


def total_bytes(objects: tuple[StoredObject, ...]) -> int:
    return sum(each.size_bytes for each in objects)


def walk_files(folder: str) -> Iterator[str]:
    with os.scandir(folder) as listing:
        entries = sorted(listing, key=lambda entry: entry.name)
    for entry in entries:
        if entry.is_dir(follow_symlinks=False):
            yield from walk_files(entry.path)
        else:
            yield entry.path
