"""The query parameter `filter`, with values such as tag:Environment=Production or tag:Team."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from clickhouse_byoc.server.api.problems import ApiError, Problem

TAG = "tag:"


def wanted_tags(filters: Iterable[str]) -> dict[str, str | None]:
    """Returns values by tag key. None matches any value."""
    found: dict[str, str | None] = {}
    for each in filters:
        key, equals, value = each.removeprefix(TAG).partition("=")
        if not each.startswith(TAG) or not key:
            raise ApiError(
                Problem.BAD_REQUEST, f"filter: {each!r} is not valid: use tag:KEY=VALUE or tag:KEY"
            )
        found[key] = value if equals else None
    return found


def has_tags(tags: Mapping[str, str], wanted: Mapping[str, str | None]) -> bool:
    return all(key in tags and value in (None, tags[key]) for key, value in wanted.items())
