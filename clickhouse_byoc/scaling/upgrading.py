"""Choose the image of a warehouse from its channel and its maintenance window."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import UTC, datetime, time, timedelta
from enum import StrEnum

from clickhouse_byoc.scaling.schedule import Weekday

WINDOW_LENGTH = timedelta(hours=6)
WINDOW_HOURS = (0, 6, 12, 18)
WEEK = timedelta(weeks=1)


class Channel(StrEnum):
    FAST = "fast"
    DEFAULT = "default"
    SLOW = "slow"


LAG = {
    Channel.FAST: timedelta(0),
    Channel.DEFAULT: timedelta(weeks=2),
    Channel.SLOW: timedelta(weeks=4),
}
"""Delay between a release and its arrival in the channel."""


class Currency(StrEnum):
    """Whether a warehouse is up to date, used as the reason of its condition."""

    CURRENT = "Current"
    WAITS_FOR_WINDOW = "WaitsForWindow"


@dataclass(frozen=True, kw_only=True)
class Release:
    version: str
    released_at: datetime


@dataclass(frozen=True, kw_only=True)
class Window:
    """Weekly six-hour window, in UTC, in which an upgrade may start."""

    weekday: Weekday
    start_hour: int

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


@dataclass(frozen=True, kw_only=True)
class Upgrade:
    """The images to run now, and the reason if they are not the wanted ones."""

    images: Images
    currency: Currency = Currency.CURRENT
    opens_at: datetime | None = None


def decide(
    wanted: Images, running: Images, window: Window | None, now: datetime, *, urgent: bool
) -> Upgrade:
    """A new warehouse gets its images at once; an existing one changes them only in its window.

    An upgrade that has started continues after the window closes, because a warehouse should not
    stay on two versions.
    """
    held = Images(server=running.server or wanted.server, keeper=running.keeper or wanted.keeper)
    if held == wanted or window is None or urgent or window.is_open(now):
        return Upgrade(images=wanted)
    return Upgrade(
        images=held,
        currency=Currency.WAITS_FOR_WINDOW,
        opens_at=window.next_opening(now),
    )


def offered(releases: Sequence[Release], channel: Channel, running: str, now: datetime) -> str:
    """The newest version that has reached the channel; empty if there is none.

    A channel never downgrades: after a switch to a slower one, the warehouse keeps its version.
    """
    ripe = [r.version for r in releases if r.released_at + LAG[channel] <= now]
    newest = max(ripe, key=version_key, default="")
    return running if running and newest and not newer(newest, running) else newest


def newer(version: str, than: str) -> bool:
    """`26.9` means any 26.9, so it is not older than `26.9.3`."""
    ours, theirs = version_key(version), version_key(than)
    shared = min(len(ours), len(theirs))
    return ours[:shared] > theirs[:shared]


def version_key(version: str) -> tuple[int, ...]:
    """The leading numbers; anything after them names a variant."""
    numbers = re.match(r"\d+(\.\d+)*", version)
    return tuple(int(part) for part in numbers[0].split(".")) if numbers else ()
