"""Finds the files that were overwritten after a pipe had loaded them.

The node of a loaded file has its version, as a hash of its ETag. Reading every node for each
listing would be slow, so a few more nodes hold all versions.
"""

import json
import struct
from collections.abc import Iterable, Mapping

SHARDS = 64
ENTRY = struct.Struct(">QQ")
UNKNOWN_VERSION = 0
"""The version that was loaded was gone before the controller saw the file."""


def unpack_versions(shards: Iterable[bytes]) -> dict[str, int]:
    """Returns the hashes of the ETags, by the names of the files' nodes."""
    return {str(name): etag for shard in shards for name, etag in ENTRY.iter_unpack(shard)}


def pack_versions(versions: Mapping[str, int]) -> list[bytes]:
    shards: list[list[bytes]] = [[] for _ in range(SHARDS)]
    for name, etag in versions.items():
        shards[int(name) % SHARDS].append(ENTRY.pack(int(name), etag))
    return [b"".join(sorted(each)) for each in shards]


def loaded_version(node: bytes, etag_hash: int, written_s: int) -> int:
    """The other arguments describe the listed file. The queue of an earlier release has recorded
    only the time of the load."""
    facts = json.loads(node)
    if "version" in facts:
        return int(facts["version"])
    return UNKNOWN_VERSION if written_s > facts["last_processed_timestamp"] else etag_hash


def overwritten_files(
    versions: Mapping[str, int], listed: Mapping[str, tuple[int, int]]
) -> list[str]:
    """Returns the names of their nodes, the latest change first."""
    changed = (name for name, (etag, _) in listed.items() if versions.get(name, etag) != etag)
    return sorted(changed, key=lambda name: (-listed[name][1], name))
