"""Objects of an API as parsed JSON."""

from collections.abc import Mapping
from typing import Any

Document = dict[str, Any]
ReadOnlyDocument = Mapping[str, Any]
UNKNOWN = "unknown"
"""Shown for a value that an object does not report."""
DRAFT = {"name": "", "namespace": "", "uid": "", "creationTimestamp": "9999-01-01T00:00:00Z"}
"""Metadata of an object that is not stored yet. It will be newer than all existing ones."""


def camel_case(name: str) -> str:
    first, *rest = name.split("_")
    return first + "".join(word.capitalize() for word in rest)
