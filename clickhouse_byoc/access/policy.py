"""The policy under which requests are approved without a person's decision."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta
from enum import StrEnum
from typing import Any

from clickhouse_byoc.contract.moments import moment_from


class Mode(StrEnum):
    ALWAYS = "always"
    NEVER = "never"
    WINDOW = "window"


@dataclass(frozen=True, kw_only=True)
class AccessPolicy:
    mode: Mode = Mode.NEVER
    start: datetime | None = None
    end: datetime | None = None
    set_by: str = ""

    def allows(self, now: datetime) -> bool:
        if self.mode is not Mode.WINDOW:
            return self.mode is Mode.ALWAYS
        return self.start is not None and self.end is not None and self.start <= now < self.end


def policy_from(document: Mapping[str, Any] | None) -> AccessPolicy:
    """Without an object, every request needs a decision."""
    if document is None:
        return AccessPolicy()
    spec = document["spec"]
    start = moment_from(spec["start"]) if "start" in spec else None
    return AccessPolicy(
        mode=Mode(spec["mode"]),
        start=start,
        end=start + timedelta(seconds=spec["durationSeconds"]) if start else None,
        set_by=spec["setBy"],
    )
