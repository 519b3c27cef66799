"""Controls access to the objects of a bucket."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Protocol

from clickhouse_byoc.local.gcp.access.evaluation import Need, is_allowed
from clickhouse_byoc.local.gcp.discovery import Document
from clickhouse_byoc.local.gcp.storage.refusal import DENIED, NO_BUCKET, RefusedError
from clickhouse_byoc.local.gcp.store import Store


class Buckets(Protocol):
    def exists(self, bucket: str) -> bool: ...

    def allows(self, member: str, permission: str, bucket: str, key: str) -> bool:
        """`member` is written as in IAM policies; `key` is empty for the bucket itself."""

    def settings(self, bucket: str) -> Document:
        """Returns the settings of an existing bucket in the format of the JSON API."""


@dataclass(frozen=True)
class StoredBuckets:
    """The buckets that the API of the local Google Cloud created, under its IAM policies."""

    store: Store

    def exists(self, bucket: str) -> bool:
        return self.store.find(f"storage/b/{bucket}") is not None

    def allows(self, member: str, permission: str, bucket: str, key: str) -> bool:
        resource = f"storage/b/{bucket}" + (f"/o/{key}" if key else "")
        return is_allowed(self.store, member, Need(permission=permission, resource=resource))

    def settings(self, bucket: str) -> Document:
        return self.store.entries[f"storage/b/{bucket}"].document


def require(
    buckets: Buckets, member: str | None, permission: str, bucket: str, key: str = ""
) -> None:
    """Raises RefusedError. `member` is None without credentials, with which no object can be
    reached: public buckets are not implemented."""
    if not buckets.exists(bucket):
        raise RefusedError(NO_BUCKET)
    if member is None or not buckets.allows(member, permission, bucket, key):
        who = member.partition(":")[2] if member else "Anonymous caller"
        raise RefusedError(
            DENIED,
            f"{who} does not have {permission} access to the Google Cloud Storage"
            f" {'object' if key else 'bucket'}."
            f" Permission '{permission}' denied on resource (or it may not exist).",
        )
