"""Soft-deleted objects. https://cloud.google.com/storage/docs/soft-delete

Only deletions through the JSON API are kept. Those of servers, and overwritten objects, would fill
the memory of this process.
"""

from __future__ import annotations

import json
import time
from collections.abc import Mapping
from datetime import UTC, datetime
from typing import Any

from clickhouse_byoc.local.gcp.storage.access import Buckets
from clickhouse_byoc.local.gcp.storage.objects import Objects, SoftDeleted
from clickhouse_byoc.local.gcp.storage.refusal import (
    INVALID,
    NO_OBJECT,
    NO_SOFT_DELETE,
    RefusedError,
)


def keep_soft_deleted(objects: Objects, buckets: Buckets, bucket: str, key: str) -> None:
    """With versioning, a deleted object becomes noncurrent instead, and cannot be restored."""
    version, kept_s = objects.version(bucket, key), retention_s(buckets, bucket)
    if version and kept_s and not buckets.settings(bucket).get("versioning", {}).get("enabled"):
        found = objects.ask("GET", bucket, key)
        objects.soft_deleted[bucket, key, version.generation] = SoftDeleted(
            kind=found.headers["Content-Type"], content=found.data, expires_at=time.time() + kept_s
        )


def list_soft_deleted(
    objects: Objects, buckets: Buckets, bucket: str, asked: Mapping[str, str]
) -> dict[str, Any]:
    require_policy(buckets, bucket)
    if asked.get("versions", "false").lower() == "true":
        raise RefusedError(INVALID, "softDeleted and versions cannot both be true")
    after = tuple(json.loads(asked.get("pageToken", '["", 0]')))
    found = sorted(
        (key, generation)
        for (name, key, generation), kept in list(objects.soft_deleted.items())
        if name == bucket
        and key.startswith(asked.get("prefix", ""))
        and (key, generation) > after
        and kept.expires_at > time.time()
    )
    page = found[: min(int(asked.get("maxResults", "1000")), 1000)]
    items = [{"bucket": bucket, "name": key, "generation": str(number)} for key, number in page]
    more = {"nextPageToken": json.dumps(page[-1])} if len(page) < len(found) else {}
    return {"kind": "storage#objects", **({"items": items} if items else {}), **more}


def find_soft_deleted(
    objects: Objects, buckets: Buckets, bucket: str, key: str, generation: str | None
) -> SoftDeleted:
    if generation is None or not generation.isdecimal():
        raise RefusedError(INVALID, "Required parameter: generation")
    require_policy(buckets, bucket)
    kept = objects.soft_deleted.get((bucket, key, int(generation)))
    if kept is None or kept.expires_at <= time.time():
        raise RefusedError(NO_OBJECT, f"No such object: {bucket}/{key}")
    return kept


def require_policy(buckets: Buckets, bucket: str) -> None:
    if not retention_s(buckets, bucket):
        raise RefusedError(NO_SOFT_DELETE)


def retention_s(buckets: Buckets, bucket: str) -> int:
    policy = buckets.settings(bucket).get("softDeletePolicy") or {}
    return int(policy.get("retentionDurationSeconds", 0))


def time_text(seconds: float) -> str:
    moment = datetime.fromtimestamp(seconds, UTC)
    return moment.isoformat(timespec="milliseconds").replace("+00:00", "Z")
