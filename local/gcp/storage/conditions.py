"""Preconditions on the generation of an object: 0 means that it must not exist."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

from clickhouse_byoc.local.gcp.storage.objects import Objects
from clickhouse_byoc.local.gcp.storage.refusal import CONDITION_FAILED, INVALID, RefusedError


@contextmanager
def generation_matches(
    objects: Objects, bucket: str, key: str, wanted: str | None, named: str
) -> Iterator[None]:
    """Holds a lock, so that no other conditional write runs in the meantime."""
    if wanted is None:
        yield
        return
    if not wanted.isdecimal():
        raise RefusedError(INVALID, f"{named} is not a number: {wanted}")
    with objects.turn:
        found = objects.version(bucket, key)
        if int(wanted) != (found.generation if found else 0):
            raise RefusedError(CONDITION_FAILED, named)
        yield
