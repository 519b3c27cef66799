"""Removes secrets from text."""

import re
from collections.abc import Mapping
from typing import Any

HIDDEN = "[hidden]"
SECRET_FIELD = re.compile(r"(?i)(password|secret|token|authorization|credential|api_?key)")
NAME = (
    r"(?:password|passwd|secret|token|x-clickhouse-key|connection_string"
    r"|(?:access|account|api|private|secret)_?key)"
)
ASSIGNMENT = rf"""{NAME}['"`]?\s*[=:]\s*"""
IDENTIFIED = r"IDENTIFIED\s+(?:WITH\s+\w+\s+)?BY\s+"
SECRET_TEXTS = tuple(
    re.compile(f"(?i)(?P<lead>{lead}){secret}(?P<tail>{tail})")
    for lead, secret, tail in (
        (rf"(?:{ASSIGNMENT}|{IDENTIFIED}|PASSWORD\s+)'", r"(?:[^'\\\n]|\\.|'')+", ""),
        (rf'(?:{ASSIGNMENT}|{IDENTIFIED})"', r'(?:[^"\\\n]|\\.)+', ""),
        (rf"{ASSIGNMENT}(?:\\')?|PASSWORD\s+\\'|Bearer\s+", r"""[^\s'",;]+""", ""),
        (r"://[^\s/:@]*:", r"""[^\s/'"]+""", "@"),
    )
)
"""The log agents use these patterns too, so they must be valid in RE2, which has no lookaround."""


def redacted(value: Any) -> Any:
    if isinstance(value, str):
        for pattern in SECRET_TEXTS:
            value = pattern.sub(rf"\g<lead>{HIDDEN}\g<tail>", value)
        return value
    if isinstance(value, Mapping):
        return {
            name: HIDDEN if SECRET_FIELD.search(str(name)) else redacted(inner)
            for name, inner in value.items()
        }
    if isinstance(value, list | tuple):
        return [redacted(inner) for inner in value]
    return value
