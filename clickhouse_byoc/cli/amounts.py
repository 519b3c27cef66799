"""Parsers for amounts and times given as options."""

from __future__ import annotations

import re
from datetime import UTC, datetime, timedelta

import typer

GIB = re.compile(r"(\d{1,9})\s*(?:g|gb|gi|gib)?", re.IGNORECASE)


def memory_gib(typed: str | int) -> int:
    """Accepts 8, 8GB, 8Gi and "8 GiB" as the same size: replicas have whole GiB."""
    from clickhouse_byoc.contract.limits import MAX_MEMORY_GIB, MIN_MEMORY_GIB, UNIT_GIB

    found = GIB.fullmatch(str(typed).strip())
    value = int(found[1]) if found else 0
    if MIN_MEMORY_GIB <= value <= MAX_MEMORY_GIB and value % UNIT_GIB == 0:
        return value
    raise typer.BadParameter(
        f"{typed} is not a valid replica size. Use a multiple of {UNIT_GIB} GiB from"
        f" {MIN_MEMORY_GIB} to {MAX_MEMORY_GIB}, {nearest_sizes(value)}."
    )


DATA_SIZE = re.compile(r"(\d{1,9}(?:\.\d{1,9})?)\s*([mgtp])(i?)b?", re.IGNORECASE)


def data_bytes(typed: str | int) -> int:
    """Accepts 500GiB, 1.5Ti and 10TB, which is 10^13 bytes."""
    if isinstance(typed, int):
        return typed
    found = DATA_SIZE.fullmatch(typed.strip())
    if found is None:
        raise typer.BadParameter(f"{typed!r} is not a valid size. Use one such as 500GiB or 10TB.")
    power = "mgtp".index(found[2].lower()) + 2
    return round(float(found[1]) * float(1024 if found[3] else 1000) ** power)


def bytes_per_s(typed: str | int) -> int:
    """Accepts 200MiB and 200MiB/s."""
    return typed if isinstance(typed, int) else data_bytes(typed.strip().removesuffix("/s"))


MOMENTS = "such as 2026-12-18T23:30 in UTC, 2026-12-18T23:30:00Z or 2026-12-19T01:30+02:00"


def moment(typed: str | datetime) -> datetime:
    """A time without an offset is in UTC."""
    if isinstance(typed, datetime):
        return typed
    try:
        found = datetime.fromisoformat(typed.strip())
    except ValueError:
        raise typer.BadParameter(f"{typed!r} is not a valid time. Use one {MOMENTS}.") from None
    return found.astimezone(UTC) if found.tzinfo else found.replace(tzinfo=UTC)


LENGTH = re.compile(r"(?:(\d{1,4})d)?(?:(\d{1,4})h)?(?:(\d{1,5})m(?:in)?)?", re.IGNORECASE)


def length(typed: str | timedelta) -> timedelta:
    """Accepts 30m, 2h, 1h30m and 2d."""
    if isinstance(typed, timedelta):
        return typed
    found = LENGTH.fullmatch(typed.replace(" ", ""))
    days, hours, minutes = (int(part or 0) for part in found.groups()) if found else (0, 0, 0)
    if not (days or hours or minutes):
        raise typer.BadParameter(f"{typed!r} is not a valid duration. Use a value such as 2h.")
    return timedelta(days=days, hours=hours, minutes=minutes)


def nearest_sizes(value: int) -> str:
    """The nearest valid sizes."""
    from clickhouse_byoc.contract.limits import MAX_MEMORY_GIB, MIN_MEMORY_GIB, UNIT_GIB

    lower = min(max(value - value % UNIT_GIB, MIN_MEMORY_GIB), MAX_MEMORY_GIB)
    upper = min(lower + UNIT_GIB, MAX_MEMORY_GIB)
    return f"such as {lower}" if lower == upper else f"such as {lower} or {upper}"


def replica_count(typed: str | int) -> int:
    text = str(typed).strip()
    if text.isdecimal() and int(text) > 0:
        return int(text)
    stop = " To stop a service, use `byoc service stop NAME`." if text == "0" else ""
    raise typer.BadParameter(f"{typed} is not a valid number of replicas. Use 1 or more.{stop}")
