"""Markdown helpers that escape arbitrary resource names."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Sequence

from clickhouse_byoc.operations.redaction import redact

SPECIAL = re.compile(r"([\\`*_{}\[\]<>#|~@])")
MAX_TEXT_LENGTH = 300


def code(text: str) -> str:
    """A code span, in which mentions, links and tags have no effect."""
    flat = truncate(" ".join(redact(text, os.environ).split())).replace("|", "\\|")
    longest = max((len(run) for run in re.findall(r"`+", flat)), default=0)
    fence = "`" * (longest + 1)
    pad = " " if longest else ""
    return f"{fence}{pad}{flat}{pad}{fence}" if flat else ""


def escape_prose(text: str) -> str:
    """Escapes a sentence from another source but keeps its code spans."""
    flat = truncate(" ".join(redact(text, os.environ).split()), 3 * MAX_TEXT_LENGTH)
    parts = re.split(r"(`[^`]+`)", flat)
    return "".join(
        code(part[1:-1]) if part[:1] == "`" and len(part) > 1 else SPECIAL.sub(r"\\\1", part)
        for part in parts
    )


def truncate(text: str, most: int = MAX_TEXT_LENGTH) -> str:
    return text if len(text) <= most else f"{text[: most - 1]}…"


def table(titles: Sequence[str], rows: Iterable[Sequence[str]], *, right: int = 0) -> list[str]:
    """The last `right` columns are aligned right, for numbers."""
    lines = [":--"] * (len(titles) - right) + ["--:"] * right
    return [row(titles), row(lines), *(row(cells) for cells in rows)]


def row(cells: Sequence[str]) -> str:
    return f"| {' | '.join(cells)} |"


def details_block(title: str, lines: Iterable[str]) -> list[str]:
    return [f"<details><summary>{title}</summary>", "", *lines, "", "</details>", ""]


def first_lines(lines: Sequence[str], most: int, rest: str) -> list[str]:
    """The first lines and the number left out."""
    if len(lines) <= most:
        return list(lines)
    return [*lines[:most], f"- and {len(lines) - most} more: {rest}"]
