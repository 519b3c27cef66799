"""Timestamps in the format of the API server."""

from datetime import datetime


def parse_timestamp(text: str) -> datetime:
    return datetime.fromisoformat(text.replace("Z", "+00:00"))


def format_timestamp(moment: datetime) -> str:
    return moment.isoformat(timespec="seconds").replace("+00:00", "Z")


def parse_optional_timestamp(text: str | None) -> datetime | None:
    return parse_timestamp(text) if text else None


def format_optional_timestamp(moment: datetime | None) -> str | None:
    return format_timestamp(moment) if moment else None
