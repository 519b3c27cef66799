"""The maintenance policy, which defines when GKE may upgrade a cluster."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta
from typing import Any

FIRST_DAY = date(2026, 1, 1)
"""The window repeats from this day on; changing it would change every cluster."""


@dataclass(frozen=True, kw_only=True)
class Window:
    weekdays: tuple[str, ...]
    """Two letters each, such as SU."""
    start_hour_utc: int
    """The hour at which the window opens, from 0 to 23."""
    hours: int
    """The length of the window."""


@dataclass(frozen=True, kw_only=True)
class Exclusion:
    name: str
    """The name of the exclusion in GKE."""
    first_day: date
    """The first day without upgrades, in UTC."""
    last_day: date
    """The last day without upgrades, in UTC."""
    scope: str
    """NO_UPGRADES, NO_MINOR_UPGRADES or NO_MINOR_OR_NODE_UPGRADES."""


def maintenance_policy(
    window: Window | None, exclusions: tuple[Exclusion, ...]
) -> Mapping[str, Any] | None:
    """GKE accepts exclusions only together with a window, so one that is always open is added."""
    if window is None and not exclusions:
        return None
    shown = window or Window(
        weekdays=("MO", "TU", "WE", "TH", "FR", "SA", "SU"), start_hour_utc=0, hours=24
    )
    start = midnight(FIRST_DAY) + timedelta(hours=shown.start_hour_utc)
    return {
        "recurring_window": {
            "start_time": timestamp(start),
            "end_time": timestamp(start + timedelta(hours=shown.hours)),
            "recurrence": f"FREQ=WEEKLY;BYDAY={','.join(shown.weekdays)}",
        },
        "maintenance_exclusions": [
            {
                "exclusion_name": each.name,
                "start_time": timestamp(midnight(each.first_day)),
                "end_time": timestamp(midnight(each.last_day) + timedelta(days=1)),
                "exclusion_options": {"scope": each.scope},
            }
            for each in exclusions
        ],
    }


def midnight(day: date) -> datetime:
    return datetime(day.year, day.month, day.day, tzinfo=UTC)


def timestamp(moment: datetime) -> str:
    return moment.strftime("%Y-%m-%dT%H:%M:%SZ")
