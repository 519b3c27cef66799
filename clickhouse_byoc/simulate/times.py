"""Read a column of times, as written by Prometheus, a script or a spreadsheet of any country."""

from __future__ import annotations

import re
from array import array
from contextlib import suppress
from datetime import UTC, datetime
from functools import lru_cache
from math import nan

import numpy as np

from clickhouse_byoc.common.text_files import FileError
from clickhouse_byoc.simulate.load import START, Floats

MINUTE_S, DAY_S = 60, 86_400
MIN_MILLISECOND_TIMESTAMP = 1e11
MAX_TIMESTAMP_S = 4_102_444_800
"""The year 2100."""
SERIAL_1970, SERIAL_2010, SERIAL_2100 = 25_569, 40_179, 73_051
"""Spreadsheets store a date as the number of days since the end of 1899."""

MAX_CELL_LENGTH = 100
"""No time is longer, and DATE_AND_CLOCK takes quadratic time."""
NUMBER = re.compile(r"[-+]?(\d+([.,]\d*)?|\.\d+)([eE][-+]?\d+)?", re.ASCII)
DATE_AND_CLOCK = re.compile(
    r"(.+?)(?:[\s,T]+(\d\d?):(\d\d)(?::(\d\d(?:\.\d+)?))?\s*(?:([AP])\.?M\.?)?\s*(?:UTC|GMT|Z)?)?",
    re.IGNORECASE,
)
DAY_FIRST, MONTH_FIRST = ("%d %m %Y", "%d %m %y"), ("%m %d %Y", "%m %d %y")
ONE_MEANING = ("%Y %m %d", "%d %b %Y", "%d %B %Y", "%d %b %y", "%b %d %Y", "%B %d %Y")


class TimeColumn:
    """Collects the cells, because only the whole column shows what some of them mean."""

    def __init__(self, *, day_first: bool | None = None) -> None:
        self.orders = [True, False] if day_first is None else [day_first]
        """The values of `day_first` that all dates so far allow."""
        self.readings = {order: array("d") for order in self.orders}
        self.has_dates = False
        self.ambiguous = ""

    def add(self, cell: str) -> bool:
        """Adds the time in a cell, which may be empty. Returns False if it holds something else."""
        if len(cell) > MAX_CELL_LENGTH:
            return False
        if not cell or NUMBER.fullmatch(cell):
            found = dict.fromkeys(self.orders, parse_timestamp(cell) if cell else nan)
        else:
            found = {order: parse_date(cell, day_first=order) for order in self.orders}
            self.has_dates = True
        valid = {order: at_s for order, at_s in found.items() if at_s is not None}
        if not valid:
            return False
        self.orders = list(valid)
        for order, at_s in valid.items():
            self.readings[order].append(at_s)
        if not self.ambiguous and len(set(valid.values())) > 1:
            self.ambiguous = cell
        return True

    def seconds(self) -> Floats:
        """Returns the Unix time of each row. A row without one follows the last by a minute."""
        readings = [np.array(self.readings[order]) for order in self.orders]
        if self.ambiguous and len(readings) > 1:
            readings = [each for each in readings if runs_over_midnight(each)]
            if len(readings) != 1:
                raise FileError(
                    f"in {self.ambiguous!r}, either the day or the month can come first; add"
                    " --day-first or --month-first"
                )
        return fill_missing(readings[0] if self.has_dates else convert_serial_dates(readings[0]))


def parse_timestamp(cell: str) -> float | None:
    number = float(cell.replace(",", "."))
    seconds = number / (1000 if number >= MIN_MILLISECOND_TIMESTAMP else 1)
    if 0 <= seconds < MAX_TIMESTAMP_S:
        return seconds
    return parse_date(cell, day_first=True) if cell.isdigit() else None


def parse_date(cell: str, *, day_first: bool) -> float | None:
    """Returns Unix time in seconds. A time without an offset is in UTC."""
    with suppress(ValueError):
        found = datetime.fromisoformat(cell)
        return (found if found.tzinfo else found.replace(tzinfo=UTC)).timestamp()
    parts = DATE_AND_CLOCK.fullmatch(cell)
    if parts is None or (midnight_s := parse_day(parts[1], day_first=day_first)) is None:
        return None
    hour, minute, second = (float(each or 0) for each in parts.group(2, 3, 4))
    if hour > (12 if parts[5] else 23) or max(minute, second) >= MINUTE_S:
        return None
    if parts[5]:
        hour = hour % 12 + 12 * (parts[5].upper() == "P")
    return midnight_s + (hour * 60 + minute) * MINUTE_S + second


@lru_cache(maxsize=1024)
def parse_day(text: str, *, day_first: bool) -> float | None:
    """Returns the start of a day. With dots between the numbers, the day is always first."""
    words = " ".join(re.split(r"[\s,./-]+", text)).strip()
    for form in (*ONE_MEANING, *(DAY_FIRST if day_first or "." in text else MONTH_FIRST)):
        with suppress(ValueError):
            return datetime.strptime(words, form).replace(tzinfo=UTC).timestamp()
    return None


def runs_over_midnight(at_s: Floats) -> bool:
    """Checks that the rows cover several days in a row. With day and month swapped, each midnight
    is a gap of a month."""
    days = np.unique(at_s[~np.isnan(at_s)] // DAY_S)
    return len(days) > 1 and bool((np.diff(days) == 1).all())


def convert_serial_dates(numbers: Floats) -> Floats:
    """Converts a spreadsheet's days to seconds, and returns other numbers as they are."""
    known = np.unique(numbers[~np.isnan(numbers)])
    is_in_range = len(known) and known[0] >= SERIAL_2010 and known[-1] < SERIAL_2100
    if not is_in_range or (len(known) > 1 and np.median(np.diff(known)) > 1):
        return numbers
    return np.round((numbers - SERIAL_1970) * DAY_S)


def fill_missing(at_s: Floats) -> Floats:
    at_s = np.concatenate(([START.timestamp() - MINUTE_S], at_s))
    rows = np.arange(len(at_s))
    last = np.maximum.accumulate(np.where(np.isnan(at_s), 0, rows))
    filled: Floats = at_s[last] + (rows - last) * MINUTE_S
    return filled[1:]
