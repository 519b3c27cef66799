"""The answer of a query as the SQL page shows it.

ClickHouse writes each value as text, so that no number is rounded on its way to the page.
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

TABLE_FORMAT = "JSONCompactStrings"
MAX_ROWS = 1000
MAX_TEXT_BYTES = 1024 * 1024
NULL = "ᴺᵁᴸᴸ"
"""As ClickHouse writes it in formats of strings."""

Row = tuple[str | None, ...]


@dataclass(frozen=True, kw_only=True)
class Column:
    name: str
    type: str


@dataclass(frozen=True, kw_only=True)
class TableResult:
    columns: tuple[Column, ...]
    rows: tuple[Row, ...]
    summaries: tuple[tuple[str, Row], ...]
    """The row of WITH TOTALS and those of the setting `extremes`, each with its title."""
    is_cut: bool
    elapsed_s: float | None
    bytes_read: int | None


@dataclass(frozen=True, kw_only=True)
class TextResult:
    """Of a statement with its own FORMAT clause."""

    format: str
    text: str | None
    """None for a binary format."""
    size_bytes: int
    is_cut: bool


def read_result(format_name: str, content: bytes) -> TableResult | TextResult | None:
    """None for a statement without output."""
    if not content:
        return None
    if format_name == TABLE_FORMAT:
        return read_table(json.loads(content.decode(errors="replace")))
    return read_text(format_name, content)


def read_table(answer: dict[str, Any]) -> TableResult:
    columns = tuple(Column(name=each["name"], type=each["type"]) for each in answer["meta"])
    extremes, statistics = answer.get("extremes", {}), answer.get("statistics", {})
    summaries = {
        "Totals": answer.get("totals"),
        "Minimum": extremes.get("min"),
        "Maximum": extremes.get("max"),
    }
    return TableResult(
        columns=columns,
        rows=tuple(read_row(each) for each in answer["data"][:MAX_ROWS]),
        summaries=tuple((title, read_row(row)) for title, row in summaries.items() if row),
        is_cut=len(answer["data"]) > MAX_ROWS,
        elapsed_s=statistics.get("elapsed"),
        bytes_read=statistics.get("bytes_read"),
    )


def read_row(values: Sequence[str | None]) -> Row:
    return tuple(None if each == NULL else each for each in values)


def read_text(format_name: str, content: bytes) -> TextResult:
    lines = content[:MAX_TEXT_BYTES].splitlines(keepends=True)
    shown = b"".join(lines[:MAX_ROWS])
    return TextResult(
        format=format_name,
        text=None if b"\0" in shown else shown.decode(errors="replace"),
        size_bytes=len(content),
        is_cut=len(shown) < len(content),
    )
