"""The annotation of a Service that marks automatic changes of its size."""

import json
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime

from clickhouse_byoc.contract.limits import UNIT_GIB
from clickhouse_byoc.contract.names import GROUP
from clickhouse_byoc.contract.scaling_state import By
from clickhouse_byoc.contract.timestamps import (
    format_timestamp,
    parse_optional_timestamp,
)
from clickhouse_byoc.scaling.precedence import TargetChange

SCALED = f"{GROUP}/scaled"
"""Annotation written in the same request as every automatic change of the target size."""


def scaled_mark(change: TargetChange, *, units: int, replicas: int, now: datetime) -> str:
    """Records the target after the change. If the object later differs, a user changed it."""
    about = {
        "by": change.by.value,
        "rule": change.rule or None,
        "memoryGib": units * UNIT_GIB,
        "replicas": replicas,
        "at": format_timestamp(now),
    }
    return json.dumps({name: value for name, value in about.items() if value is not None})


@dataclass(frozen=True, kw_only=True)
class Mark:
    """The last automatic change, as recorded in the object."""

    units: int | None = None
    replicas: int | None = None
    by_metrics: bool = False
    at: datetime | None = None


def mark_from(annotations: Mapping[str, str]) -> Mark:
    """An invalid mark is ignored."""
    try:
        about = json.loads(annotations.get(SCALED, "{}"))
        return Mark(
            units=units_of(about.get("memoryGib")),
            replicas=about.get("replicas"),
            by_metrics=about.get("by") == By.METRICS,
            at=parse_optional_timestamp(about.get("at")),
        )
    except ValueError, AttributeError, TypeError:
        return Mark()


def units_of(gib: int | None) -> int | None:
    return None if gib is None else gib // UNIT_GIB
