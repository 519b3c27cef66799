"""Decides whether an operation failed only because its own changes had not propagated yet."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime, timedelta
from typing import Any

from clickhouse_byoc.common.clouds import PUBLIC_CLOUDS
from clickhouse_byoc.contract.names import DEPLOYMENT_GUARD
from clickhouse_byoc.contract.timestamps import parse_optional_timestamp
from clickhouse_byoc.operations.clouds import CLOUDS

PROPAGATION_TIMEOUT = timedelta(minutes=10)
"""Google says: typically 2 minutes, possibly 7 or more. AWS names no limit."""
PAUSE = timedelta(seconds=20)
OF_CLOUDS = tuple(f"{cloud}:" for cloud in PUBLIC_CLOUDS)
PATTERNS = tuple(pattern for cloud in CLOUDS for pattern in cloud.propagation_errors)
LINGERING_TIMEOUT = timedelta(minutes=5)
LINGERING_PATTERNS = (
    *(pattern for cloud in CLOUDS for pattern in cloud.lingering_errors),
    f"ValidatingAdmissionPolicy '{DEPLOYMENT_GUARD}'",
)


def is_propagating(
    errors: Sequence[str],
    resources: Iterable[Mapping[str, Any]],
    *,
    first_failure: datetime,
    now: datetime,
) -> bool:
    """A missing permission causes the same errors, so they count only shortly after a change in the
    cloud, including one made by an earlier run.
    """
    if not all_match(errors, PATTERNS):
        return False
    changes = (
        parse_optional_timestamp(each.get("modified") or each.get("created"))
        for each in resources
        if str(each["type"]).startswith(OF_CLOUDS)
    )
    latest = max(filter(None, changes), default=None)
    return latest is not None and now - min(latest, first_failure) < PROPAGATION_TIMEOUT


def is_lingering(errors: Sequence[str], *, first_failure: datetime, now: datetime) -> bool:
    """Whether deletions failed only for resources that may have just been deleted."""
    return all_match(errors, LINGERING_PATTERNS) and now - first_failure < LINGERING_TIMEOUT


def all_match(errors: Sequence[str], patterns: Sequence[str]) -> bool:
    return bool(errors) and all(any(re.search(p, error) for p in patterns) for error in errors)
