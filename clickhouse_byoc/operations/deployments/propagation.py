"""Decides whether a failed update only came too early for a permission that it granted itself."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime, timedelta
from typing import Any

from clickhouse_byoc.contract.moments import optional_moment
from clickhouse_byoc.operations.clouds import CLOUDS

PROPAGATION_TIMEOUT = timedelta(minutes=10)
"""Google says: typically 2 minutes, possibly 7 or more. AWS names no limit."""
PAUSE = timedelta(seconds=20)
OF_CLOUDS = tuple(f"{cloud.name}:" for cloud in CLOUDS)
PATTERNS = tuple(pattern for cloud in CLOUDS for pattern in cloud.propagation_errors)


def is_propagating(
    errors: Sequence[str],
    resources: Iterable[Mapping[str, Any]],
    *,
    first_failure: datetime,
    now: datetime,
) -> bool:
    """The same errors come from a permission that is missing, so they count only shortly after a
    change in the cloud, also one of an earlier run."""
    if not errors or not all(any(re.search(p, error) for p in PATTERNS) for error in errors):
        return False
    changes = (
        optional_moment(each.get("modified") or each.get("created"))
        for each in resources
        if str(each["type"]).startswith(OF_CLOUDS)
    )
    latest = max(filter(None, changes), default=None)
    return latest is not None and now - min(latest, first_failure) < PROPAGATION_TIMEOUT
