"""Turns series of the API into the data that charts.js draws."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from datetime import timedelta
from itertools import groupby
from typing import Any

RANGES = {0.25: "15 min", 1: "1 hour", 6: "6 hours", 24: "1 day", 168: "1 week", 720: "30 days"}
"""Labels by the number of hours."""
USUAL_RANGE = timedelta(hours=6)
MIN_LENGTH = timedelta(minutes=5)
LIMITS = ("allocated", "wanted")
"""Drawn as one dashed line each, whatever the number of replicas."""
UNITS: dict[str, tuple[tuple[str, float], ...]] = {
    "bytes": (("KiB", 1024), ("MiB", 1024**2), ("GiB", 1024**3), ("TiB", 1024**4)),
    "bytes/s": (("KiB/s", 1024), ("MiB/s", 1024**2), ("GiB/s", 1024**3)),
    "s": (("ms", 0.001), ("s", 1), ("min", 60), ("h", 3600), ("days", 86400)),
    "ratio": (("%", 0.01),),
    "ms": (("ms", 1),),
    "cores": (("cores", 1),),
}
"""Units that people read, with their size in those of the API. Other units are plain numbers, which
the title explains."""

REPLICA = re.compile(r"\S+-([b-df-hj-np-tv-xz0-9]{6})-0$")

Series = Mapping[str, Any]


def offered_ranges(age: timedelta) -> dict[float, str]:
    """Returns the ranges up to the first that covers the whole life of the subject."""
    longest = covering_range(age)
    return {hours: text for hours, text in RANGES.items() if hours <= longest}


def choose_range(
    asked: float | None, age: timedelta = timedelta.max, resting_for: timedelta = timedelta()
) -> float:
    """Returns hours. The default reaches back to when a resting service last had replicas."""
    usual = covering_range(max(USUAL_RANGE, resting_for + timedelta(hours=1)))
    return min(next((each for each in RANGES if each == asked), usual), covering_range(age))


def covering_range(length: timedelta) -> float:
    return next((hours for hours in RANGES if timedelta(hours=hours) >= length), max(RANGES))


def chart_length(hours: float, age: timedelta) -> timedelta:
    """A chart starts with its subject, so that the lines of a new one fill it."""
    return min(timedelta(hours=hours), max(age, MIN_LENGTH))


def from_first_value(metrics: Mapping[str, Any]) -> Mapping[str, Any]:
    """Starts the chart at the first non-zero value, for a subject whose age is unknown.

    Some lines are zero even before the subject existed.
    """
    series = (each for panel in metrics["panels"] for each in panel["series"])
    first = min(
        (at for each in series for at, value in each["points"] if value), default=metrics["from"]
    )
    return {**metrics, "from": min(first, metrics["to"] - metrics["step"])}


def by_topic(panels: Sequence[Mapping[str, Any]]) -> list[tuple[str, list[Mapping[str, Any]]]]:
    """Charts below the question that they help to answer, in the order of the API."""
    return [(topic, list(each)) for topic, each in groupby(panels, key=lambda one: one["topic"])]


def charts(metrics: Mapping[str, Any]) -> list[dict[str, Any]]:
    times = range(metrics["from"], metrics["to"] + 1, metrics["step"])
    return [chart(each, times) for each in metrics["panels"]]


def chart(panel: Mapping[str, Any], times: Sequence[int]) -> dict[str, Any]:
    unit, size = readable_unit(panel["unit"], panel["series"])
    alone = len({each["name"] for each in panel["series"]}) == 1
    series = [
        {
            "label": label(each, alone=alone),
            "dashed": each["name"] in LIMITS,
            "values": align_points(each["points"], times, size),
        }
        for each in one_per_limit([each for each in panel["series"] if each["points"]])
    ]
    return {
        "name": panel["name"],
        "title": panel["title"],
        "question": panel["question"],
        "topic": panel["topic"],
        "unit": unit,
        "smallerUnits": [
            (name, each / size) for name, each in UNITS.get(panel["unit"], ()) if each < size
        ],
        "flat": is_flat(panel),
        "times": list(times),
        "series": [*series, *limit_line(panel.get("limit"), size, series, len(times))],
    }


def is_flat(panel: Mapping[str, Any]) -> bool:
    """Returns whether the panel is empty, or always zero where that is no problem."""
    values = [value for each in panel["series"] for _, value in each["points"]]
    return not values or not (any(values) or panel.get("limitIsMinimum"))


def readable_unit(unit: str, series: Sequence[Series]) -> tuple[str, float]:
    """The largest unit in which the largest value is at least 2."""
    steps = UNITS.get(unit, (("", 1.0),))
    largest = max((value for each in series for _, value in each["points"]), default=0)
    fitting = [step for step in steps if largest >= 2 * step[1]]
    return fitting[-1] if fitting else steps[0]


def limit_line(
    limit: float | None, size: float, series: Sequence[Mapping[str, Any]], length: int
) -> list[dict[str, Any]]:
    """Draws the limit only if it is near the values, whose lines it would otherwise flatten."""
    known = [value for each in series for value in each["values"] if value is not None]
    if not limit or not known or max(known) < limit / size / 2:
        return []
    return [{"label": "limit", "dashed": True, "values": [limit / size] * length}]


def one_per_limit(series: Sequence[Series]) -> list[Series]:
    """Keeps the highest value of each limit at each time, because replicas come and go."""
    limits: dict[str, dict[int, float]] = {}
    for each in series:
        if each["name"] in LIMITS:
            known = limits.setdefault(each["name"], {})
            known |= {at: max(value, known.get(at, value)) for at, value in each["points"]}
    merged = ({"name": name, "points": list(points.items())} for name, points in limits.items())
    return [*(each for each in series if each["name"] not in LIMITS), *merged]


def label(series: Series, *, alone: bool) -> str:
    """Pods of ClickHouse are known by the ID of their replica. A name that all lines have is left
    out."""
    of = REPLICA.sub(r"\1", series.get("of") or "")
    if not of:
        return str(series["name"])
    return of if alone else f"{series['name']}, {of}"


def align_points(
    points: Sequence[tuple[int, float]], times: Sequence[int], divisor: float
) -> list[float | None]:
    """One value for each time. Missing ones are gaps in the line."""
    known = {at: value / divisor for at, value in points}
    return [known.get(at) for at in times]
