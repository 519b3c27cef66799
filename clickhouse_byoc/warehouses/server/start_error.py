"""Finds in the log of a server why it did not start."""

import re
from collections.abc import Iterable

from clickhouse_byoc.common.redaction import HIDDEN, redacted

MAX_LENGTH = 600
FATAL = re.compile(r"<(?:Error|Fatal)> Application: (.+)")
UNLOGGED = re.compile(r"^((?:Code: \d+\. DB::Exception|Poco::Exception|launcher)\b.+)")
"""Matches what a server prints before it has a logger."""
TRAILER = re.compile(r",? Stack trace \(.*| \(version \d.*")


def start_error(log: Iterable[str], secret_values: Iterable[str]) -> str:
    """Returns the first error of its kind, if any, because later ones follow from it. The time is
    left out, so that the text is the same after each attempt."""
    lines = list(log)
    errors = (found[1] for kind in (FATAL, UNLOGGED) for found in map(kind.search, lines) if found)
    error = TRAILER.sub("", next(errors, "").strip())
    parts = {part.strip() for value in secret_values for part in value.splitlines()} - {""}
    for part in sorted(parts, key=len, reverse=True):
        error = error.replace(part, HIDDEN)
    return str(redacted(error))[:MAX_LENGTH]
