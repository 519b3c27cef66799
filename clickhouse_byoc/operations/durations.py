"""Durations in words."""

from __future__ import annotations


def duration(seconds: float) -> str:
    """Formats a duration, such as 0.4 s, 12 s or 3 min 05 s."""
    if seconds < 10:
        return f"{seconds:.1f} s"
    if seconds < 60:
        return f"{seconds:.0f} s"
    minutes, rest = divmod(int(seconds), 60)
    return f"{minutes} min {rest:02} s"
