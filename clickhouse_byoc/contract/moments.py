"""Timestamps in the format of the API server."""

from datetime import datetime


def moment_from(text: str) -> datetime:
    return datetime.fromisoformat(text.replace("Z", "+00:00"))


def moment_text(moment: datetime) -> str:
    return moment.isoformat(timespec="seconds").replace("+00:00", "Z")


def optional_moment(text: str | None) -> datetime | None:
    return moment_from(text) if text else None


def optional_text(moment: datetime | None) -> str | None:
    return moment_text(moment) if moment else None
