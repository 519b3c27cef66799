"""Transitive session tags, which pass to every role that a session assumes. Such a session needs
sts:TagSession besides sts:AssumeRole, even if it passes no tags itself."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from moto.sts.models import sts_backends

from clickhouse_byoc.local.aws.iam.callers import PARTITION

TAGS_ATTRIBUTE = "transitive_tags"
"""Attribute of moto's sessions that were assumed here."""


def session_of(account: str, access_key_id: str) -> Any | None:
    return sts_backends[account][PARTITION].get_assumed_role_from_access_key(access_key_id)


def transitive_tags(session: Any | None) -> dict[str, str]:
    return dict(getattr(session, TAGS_ATTRIBUTE, {}))


def principal_tags(tags: Mapping[str, str]) -> dict[str, str]:
    """Returns the condition keys of a session's tags, which override those of its role."""
    return {f"aws:PrincipalTag/{key}": value for key, value in tags.items()}


def keep(session: Any, tags: Mapping[str, str], keys: Iterable[str], former: Any | None) -> None:
    """Stores the passed tags that are named as transitive, and those of the previous session."""
    own = {key: value for key, value in tags.items() if key in set(keys)}
    setattr(session, TAGS_ATTRIBUTE, transitive_tags(former) | own)
