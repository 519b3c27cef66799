"""Retention policies of buckets. https://cloud.google.com/storage/docs/bucket-lock"""

from __future__ import annotations

import time

from clickhouse_byoc.local.gcp.storage.access import Buckets
from clickhouse_byoc.local.gcp.storage.objects import Objects
from clickhouse_byoc.local.gcp.storage.refusal import RETAINED, RefusedError


def require_removable(
    buckets: Buckets, objects: Objects, bucket: str, key: str, generation: str | None = None
) -> None:
    """Raises RefusedError if the object is too young to be deleted or replaced.

    With versioning, only a request that names a generation deletes data. Any other makes the object
    noncurrent; such versions cannot be read here.
    """
    settings, version = buckets.settings(bucket), objects.version(bucket, key)
    if version is None or (settings.get("versioning", {}).get("enabled") and not generation):
        return
    period_s = int(settings.get("retentionPolicy", {}).get("retentionPeriod", 0))
    written_at = version.generation / 1e6
    if period_s and time.time() < written_at + period_s:
        raise RefusedError(
            RETAINED,
            f"Object '{bucket}/{key}' is subject to bucket's retention policy and cannot be deleted"
            " or overwritten yet.",
        )
