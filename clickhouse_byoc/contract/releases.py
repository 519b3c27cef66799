"""Releases of ClickHouse, their channels, and the window in which they are installed."""

from dataclasses import dataclass
from datetime import UTC, datetime, time, timedelta
from enum import StrEnum
from typing import Annotated

from clickhouse_byoc.contract.scaling import DAYS, WEEKDAYS, Weekday
from clickhouse_byoc.contract.schemas.fields import Conversion, Field

CLICKHOUSE_VERSION = "26.8.40.7"
"""A release with long-term support. Only new deployments get it."""
WINDOW_LENGTH = timedelta(hours=6)
WINDOW_HOURS = (0, 6, 12, 18)
WEEK = timedelta(weeks=1)
DAY_NAME = Conversion(str, WEEKDAYS.__getitem__, keywords={"enum": list(DAYS)})


class Channel(StrEnum):
    FAST = "fast"
    DEFAULT = "default"
    SLOW = "slow"


@dataclass(frozen=True, kw_only=True)
class Release:
    version: str
    released_at: datetime


@dataclass(frozen=True, kw_only=True)
class Window:
    """Weekly six-hour window, in UTC, in which an upgrade may start."""

    weekday: Annotated[Weekday, Field("Day on which the window opens, in UTC.", convert=DAY_NAME)]
    start_hour: Annotated[
        int,
        Field(
            "Hour at which the window opens, in UTC.", key="startHourUtc", enum=list(WINDOW_HOURS)
        ),
    ]

    def is_open(self, now: datetime) -> bool:
        return now - self.last_opening(now) < WINDOW_LENGTH

    def last_opening(self, now: datetime) -> datetime:
        today = datetime.combine(now.astimezone(UTC).date(), time(self.start_hour), UTC)
        opening = today - timedelta(days=(today.weekday() - self.weekday) % 7)
        return opening if opening <= now else opening - WEEK

    def next_opening(self, now: datetime) -> datetime:
        return self.last_opening(now) + WEEK


@dataclass(frozen=True, kw_only=True)
class Images:
    """Images of the servers and of Keeper; empty if unknown."""

    server: str = ""
    keeper: str = ""
