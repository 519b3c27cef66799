"""A request for the role with which a warehouse reads a bucket, and the role that it yields."""

from __future__ import annotations

import re
from dataclasses import dataclass

from clickhouse_byoc.contract.documents import Document
from clickhouse_byoc.errors import InvalidRequestError

FOLDER = re.compile(r"(?:s3://)?([a-z0-9][a-z0-9.-]{1,61}[a-z0-9])(?:/([^*?$\x00-\x1f]*))?")
"""Wildcards and variables would widen a policy."""


@dataclass(frozen=True, kw_only=True)
class Place:
    """Where a deployment runs."""

    name: str
    region: str
    account: str


@dataclass(frozen=True, kw_only=True)
class Folder:
    bucket: str
    prefix: str
    """The prefix is empty or ends with a slash."""

    @classmethod
    def parse(cls, text: str) -> Folder:
        found = FOLDER.fullmatch(text)
        if found is None:
            raise InvalidRequestError(
                f"{text!r} is not a bucket, or a folder in one.",
                "Write BUCKET or BUCKET/FOLDER, without wildcards, such as acme-events/2026.",
            )
        path = (found[2] or "").strip("/")
        return cls(bucket=found[1], prefix=f"{path}/" if path else "")


@dataclass(frozen=True, kw_only=True)
class RoleRequest:
    folders: tuple[Folder, ...]
    write: bool = False
    keys: tuple[str, ...] = ()
    """KMS keys that encrypt the objects."""
    account: str | None = None
    """Where the role is created; the deployment's account by default."""
    name: str | None = None
    """The end of the role's name. The default is the warehouse's and the deployment's names."""


@dataclass(frozen=True, kw_only=True)
class BucketRole:
    name: str
    arn: str
    external_id: str
    trusted_role: str
    trust_policy: Document
    access_policy: Document
    commands: tuple[str, ...]
    """POSIX shell commands that create the role."""
    query: str
    """A query that lists files with the role."""
