"""Who changed a resource, according to the audit log of its cloud."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Any


@dataclass(frozen=True, kw_only=True)
class Who:
    """If the user is unknown, `name` is None and `why` gives the reason."""

    name: str | None = None
    at: datetime | None = None
    deed: str = ""
    source: str = ""
    why: str = ""

    def __str__(self) -> str:
        if self.name is None:
            return f"unknown: {self.why}"
        when = f" at {self.at:%Y-%m-%d %H:%M} UTC" if self.at else ""
        return f"{self.name}, {self.deed}{when}"


AuditLog = Callable[[Mapping[str, Any]], Who]
"""Takes a resource from the recorded state."""
