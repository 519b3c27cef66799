"""Other common ways to write lists, numbers and versions. A key's name tells its kind, so a new key
gets them too. Text in no such notation is returned as it is, for the key's own check."""

import re

SEPARATOR = re.compile(r"[,;\n]")
ARN_SEPARATOR = re.compile(r",(?=\s|arn:)|[;\n]")
"""The name of a role may contain commas."""
UNITS = {
    "gib": ("gi", "gib"),
    "days": ("d", "day", "days"),
    "hours": ("h", "hour", "hours"),
    "minutes": ("m", "min", "minute", "minutes"),
    "percent": ("%",),
}
"""The units that each suffix of a key's name accepts. GB is not among them, because it is less than
GiB."""
AMOUNT = re.compile(r"([0-9]{1,9})\s*([a-z%]+)")
TIME = re.compile(r"([0-9]{1,2})((?::[0-9]{2}){0,2}) ?(am|pm)? ?(?:utc|z)?")
VERSION_TAG = re.compile(r"[vV]([0-9].*?)(?:-stable|-lts)?")
"""Matches a version as kubectl prints it or as ClickHouse tags a release."""


def split_list(text: str) -> list[str]:
    if text.startswith("<"):  # a placeholder of `byoc new`
        return [text]
    separator = ARN_SEPARATOR if text.lstrip().startswith("arn:") else SEPARATOR
    return [entry for entry in separator.split(text) if entry.strip()] or [text]


def is_hour(key: str) -> bool:
    return key.endswith("HourUtc")


def full_hour(text: str) -> int | None:
    """Parses a time such as 06:00, 6:00 UTC or 6 am. Returns None for others, such as 06:30."""
    found = TIME.fullmatch(text.strip().lower())
    if found is None or found[2].strip(":0"):
        return None
    hour, half = int(found[1]), found[3]
    if half is None:
        return hour
    return hour % 12 + (12 if half == "pm" else 0) if 1 <= hour <= 12 else None


def without_unit(text: str, key: str) -> int | str:
    """Strips only the unit that the key's name implies, as in 8 GiB for memoryGib."""
    found = AMOUNT.fullmatch(text.strip().lower())
    units = next((units for end, units in UNITS.items() if key.lower().endswith(end)), ())
    return int(found[1]) if found and found[2] in units else text


def bare_version(text: str) -> str:
    found = VERSION_TAG.fullmatch(text)
    return found[1] if found else text
