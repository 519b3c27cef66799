"""Finds the character between the fields of a CSV file."""

from __future__ import annotations

import csv
import re
from collections import Counter
from collections.abc import Iterable, Sequence

from clickhouse_byoc.errors import InvalidRequestError

DELIMITERS = {",": "commas", ";": "semicolons", "\t": "tabs", "|": "vertical bars"}
SEPARATING_COMMA = re.compile(r"(?<!\d),|,(?!\d)")
SKIP_TITLE = "the format option input_format_csv_skip_first_lines=1"


def find_delimiter(files: Iterable[Sequence[str]]) -> str:
    """Takes the first lines of some files, and returns the delimiter that most of them have. It is
    empty if none has any. A file that can be read in two ways counts only if no other is clear."""
    found, doubts = Counter[str](), []
    for lines in files:
        try:
            found.update(delimiter_of(lines))
        except InvalidRequestError as doubt:
            doubts.append(doubt)
    if doubts and not found:
        raise doubts[0]
    return max(found, key=found.__getitem__, default="")


def delimiter_of(lines: Sequence[str]) -> str:
    widths = {each: count_fields(lines, each) for each in DELIMITERS}
    splitting = [each for each, counts in widths.items() if counts and counts[0] > 1]
    even = [each for each in splitting if len(set(widths[each][:-1] or widths[each])) == 1]
    chosen = even or splitting
    if "," in chosen and any(map(SEPARATING_COMMA.search, lines)):
        return ","
    if len(chosen) > 1:
        raise InvalidRequestError(
            f"The fields can be separated by {' or by '.join(DELIMITERS[d] for d in chosen)}.",
            "Set the delimiter (--delimiter).",
        )
    for each, counts in widths.items():
        if not chosen and len(counts) > 1 and min(counts[1:]) > 1:
            raise InvalidRequestError(
                f"The first line has one field, but the others have {DELIMITERS[each]}.",
                f"Skip a title with {SKIP_TITLE}, or set the delimiter (--delimiter).",
            )
    return "".join(chosen)


def count_fields(lines: Sequence[str], delimiter: str) -> list[int]:
    """The last count can be too small, if the lines end within a quoted field."""
    try:
        return [len(row) for row in csv.reader(lines, delimiter=delimiter) if row]
    except csv.Error:  # a quote that this delimiter leaves open makes a field too long
        return []
