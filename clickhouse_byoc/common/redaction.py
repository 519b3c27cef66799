"""Removes secrets from text."""

import re
from collections.abc import Mapping
from typing import Any

HIDDEN = "[hidden]"
SECRET_FIELD = re.compile(r"(?i)(password|secret|token|authorization|credential|api_?key)")
SECRET_TEXT = re.compile(
    r"""(?ix)
    (?P<lead> \b(?:password|passwd|secret|token|x-clickhouse-key|cluster_secret)\b
      ['"]? \s* [=:] \s* ['"]?
    | IDENTIFIED \s (?:WITH \s \w+ \s)? BY \s+ ['"]
    | Bearer \s+ )
    (?P<secret> [^\s'",;]+ )
    """
)
RE2_SECRET_TEXT = re.sub(r"\s+", "", SECRET_TEXT.pattern).replace("(?ix)", "(?i)")
"""The same without the verbose syntax, for programs with the RE2 syntax, such as those in Go."""


def redacted(value: Any) -> Any:
    if isinstance(value, str):
        return SECRET_TEXT.sub(lambda found: found["lead"] + HIDDEN, value)
    if isinstance(value, Mapping):
        return {
            name: HIDDEN if SECRET_FIELD.search(str(name)) else redacted(inner)
            for name, inner in value.items()
        }
    if isinstance(value, list | tuple):
        return [redacted(inner) for inner in value]
    return value
