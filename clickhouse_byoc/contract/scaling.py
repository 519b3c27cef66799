"""The settings of a service for autoscaling and its schedule."""

from dataclasses import dataclass
from enum import IntEnum, StrEnum

MAX_SCHEDULE_RULES = 10
DAYS = ("Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun")


class Weekday(IntEnum):
    """Numbered like `datetime.date.weekday`."""

    MONDAY = 0
    TUESDAY = 1
    WEDNESDAY = 2
    THURSDAY = 3
    FRIDAY = 4
    SATURDAY = 5
    SUNDAY = 6


WEEKDAYS = dict(zip(DAYS, Weekday, strict=True))


class Mode(StrEnum):
    OFF = "off"
    RECOMMEND = "recommend"
    APPLY = "apply"


class Policy(StrEnum):
    CLASSIC = "classic"
    TARGET_TRACKING = "target_tracking"


@dataclass(frozen=True, kw_only=True)
class Horizontal:
    min_replicas: int
    max_replicas: int


@dataclass(frozen=True, kw_only=True)
class Autoscaling:
    mode: Mode = Mode.OFF
    policy: Policy = Policy.CLASSIC
    horizontal: Horizontal | None = None


@dataclass(frozen=True, kw_only=True)
class ScheduleRule:
    name: str
    at: str
    """HH:MM, like `until`."""
    until: str = ""
    zone: str = "UTC"
    days: tuple[str, ...] = DAYS
    replicas: int | None = None
    memory_gib: int | None = None
