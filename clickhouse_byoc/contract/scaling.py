"""Sizes of replicas, and the settings for autoscaling and schedules."""

from enum import IntEnum, StrEnum

MOST_ENTRIES = 10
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
