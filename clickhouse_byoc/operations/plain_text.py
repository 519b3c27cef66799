"""Names, descriptions and reasons are one line of text.

They are shown in tables, forms and terminals, where a control character would break the layout or
hide the text before it.
"""

from __future__ import annotations

import re

from clickhouse_byoc.errors import InvalidRequestError

CONTROL_CHARACTER = re.compile(r"[\x00-\x1f\x7f-\x9f\u2028\u2029\ud800-\udfff]")
"""Includes Unicode's separators of lines and paragraphs, and surrogates, which UTF-8 lacks."""


def control_character_problem(text: str) -> str | None:
    if found := CONTROL_CHARACTER.search(text):
        return f"must be one line without control characters, but contains {found[0]!r}"
    return None


def refuse_control_characters(**fields: str) -> None:
    for name, text in fields.items():
        if problem := control_character_problem(text):
            raise InvalidRequestError(f"{name}: {problem}.")
