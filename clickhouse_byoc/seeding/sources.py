"""Whether a new replica is seeded, and from which replica."""

from collections.abc import Sequence
from dataclasses import dataclass

from clickhouse_byoc.contract.model import Warehouse, release_of, tag_of
from clickhouse_byoc.scaling.seeds import Doubt, SeedPhase, SeedRecord
from clickhouse_byoc.warehouses.server.storage_profiles import PROFILES, uses_bucket

TESTED_RELEASES = frozenset({((26, 9), (26, 9))})
"""Of the source and of the new replica. Add a pair once it has passed
tests/local/clickhouse/test_seeding.py."""


@dataclass(frozen=True, kw_only=True)
class Candidate:
    """A replica that serves."""

    rid: str
    read_only: bool
    image: str
    version: str
    """As its server reports it."""
    in_sync: bool


def plan_seed(
    warehouse: Warehouse, image: str, candidates: Sequence[Candidate], failure: str
) -> SeedRecord | None:
    """None for the first replicas of a warehouse, which have nothing to copy. `failure` is that of
    an earlier seed of the same operation."""
    if not candidates:
        return None
    if not uses_bucket(warehouse) or PROFILES[warehouse.profile].capabilities.shared_bytes:
        return copies("seeding needs storageProfile replicated and disk objectStorage")
    if failure:
        return copies(failure)
    in_sync = [each for each in candidates if each.in_sync]
    if not in_sync:
        return copies("no replica that serves was in sync")
    tested = [each for each in in_sync if is_tested(each.version, next_version(each, image))]
    if not tested:
        old, new = in_sync[0].version, next_version(in_sync[0], image)
        return copies(f"seeding is not tested from version {old} to {new}")
    # Always the same one, so that the replicas of a warehouse come to share one copy.
    source = min(tested, key=lambda each: (each.read_only, each.rid))
    return SeedRecord(phase=SeedPhase.OPEN, source=source.rid)


def next_version(source: Candidate, image: str) -> str:
    """A tag only claims a version, but a source with the same image knows it. A tag such as
    `latest` may have moved to another release since the source started."""
    return source.version if source.image == image and release_of(image) else tag_of(image)


def seeds_without_upgrade(warehouse: Warehouse, version: str) -> bool:
    return warehouse.seeding and is_tested(version, version)


def copies(why: str) -> SeedRecord:
    return SeedRecord(phase=SeedPhase.COPIED, doubt=Doubt(why, final=True))


def is_tested(old: str, new: str) -> bool:
    return (release_of(f"server:{old}"), release_of(f"server:{new}")) in TESTED_RELEASES
