"""Divides a refusal among the fields of a form.

The API and forms.py write refusals as `field: problem; other.field: problem`. Each field of a page
takes its own part while it is rendered, and the top of the page shows what is left.
"""

from __future__ import annotations

import re
from collections.abc import Sequence

FIELD = r"[A-Za-z_][\w.\[\]-]*"
NEXT_PART = re.compile(rf"; (?={FIELD}: )")
PART = re.compile(rf"({FIELD}): (.+)", re.DOTALL)


class FieldErrors:
    def __init__(self, refusal: str) -> None:
        self._parts = NEXT_PART.split(refusal) if refusal else []
        self._is_any_taken = False

    def take(self, name: str, api_names: str | Sequence[str] = ()) -> str:
        """The problems of a field, as sentences. No other field gets them."""
        names = [name, *([api_names] if isinstance(api_names, str) else api_names)]
        found = [
            match
            for match in map(PART.fullmatch, self._parts)
            if match and any(is_within(match[1], each) for each in names if each)
        ]
        for match in found:
            self._parts.remove(match[0])
            self._is_any_taken = True
        return " ".join(sentence(match[2]) for match in found)

    @property
    def summary(self) -> str:
        if self._parts:
            return "; ".join(self._parts)
        return "Correct the marked field and try again." if self._is_any_taken else ""


def is_within(path: str, name: str) -> bool:
    """`ipAccessList.0.source` is within `ipAccessList`, and `source.kafka.topics` within `.topics`.
    Case and underscores do not count."""
    path, name = (each.replace("_", "").lower() for each in (path, name))
    if name.startswith("."):
        return f"{name}." in f"{path}."
    return path == name or path.startswith((f"{name}.", f"{name}["))


def sentence(problem: str) -> str:
    """Problems such as "is required" continue the name of the field."""
    text = f"This field {problem}" if re.match(r"(is|has|must|needs) ", problem) else problem
    return text if text.endswith((".", "?")) else f"{text}."
