"""Lets delete markers be deleted with their bucket; moto mistakes them for objects."""

from __future__ import annotations

from moto.s3.models import FakeDeleteMarker


def extend_delete_markers() -> None:
    FakeDeleteMarker.dispose = dispose  # type: ignore[attr-defined]


def dispose(marker: FakeDeleteMarker, garbage: bool = False) -> None:
    """A marker holds no file, so there is nothing to close."""
