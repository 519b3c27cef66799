"""Derives the name of an object from a display name."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Container
from itertools import count

from clickhouse_byoc.contract.names import MAX_SERVICE_NAME_LENGTH

FALLBACK_NAME = "service"


def object_name(display_name: str, taken: Container[str]) -> str:
    """Valid for services and warehouses, and not in `taken`."""
    plain = unicodedata.normalize("NFKD", display_name).encode("ascii", "ignore").decode().lower()
    words = re.sub(r"[^a-z0-9]+", "-", plain).strip("-")
    name = re.sub(r"^[0-9-]+", "", words) or FALLBACK_NAME
    for number in count(1):
        ending = f"-{number}" if number > 1 else ""
        candidate = name[: MAX_SERVICE_NAME_LENGTH - len(ending)].rstrip("-") + ending
        if candidate not in taken:
            return candidate
    raise AssertionError("unreachable")
