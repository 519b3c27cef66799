"""The result of a query as a file."""

from __future__ import annotations

import codecs
import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass

FORMULA = re.compile(rb'(?<!")"(?=[ \n]*+[-=+@\t\r])')
"""Matches the start of a value that a spreadsheet may evaluate as a formula."""
UNDECIDED = re.compile(rb'"[" \n]*+\Z')
COMMON_SETTINGS = {
    "readonly": "2",
    # A failure then breaks the connection instead of ending the file properly.
    "http_write_exception_in_output_format": "0",
}


def for_spreadsheets(chunks: Iterable[bytes]) -> Iterator[bytes]:
    """ClickHouse quotes all values but numbers. Those that look like a formula get an apostrophe,
    and a byte order mark declares the encoding."""
    yield codecs.BOM_UTF8
    held, quotes = b"", 0
    for chunk in chunks:
        text = held + chunk
        undecided = UNDECIDED.search(text, len(text.rstrip(b'" \n')))
        end = undecided.start() if undecided else len(text)
        pieces = FORMULA.split(text[:end])
        held, written = text[end:], [pieces[0]]
        quotes += pieces[0].count(b'"')
        for piece in pieces[1:]:
            written += (b'"' if quotes % 2 else b"\"'", piece)
            quotes += 1 + piece.count(b'"')
        if end:
            yield b"".join(written)
    if held:
        yield held


@dataclass(frozen=True, kw_only=True)
class FileKind:
    extension: str
    format: str
    media_type: str
    settings: Mapping[str, str]
    rewrite: Callable[[Iterable[bytes]], Iterator[bytes]] = iter

    @property
    def parameters(self) -> dict[str, str]:
        return {**self.settings, **COMMON_SETTINGS, "default_format": self.format}

    @property
    def headers(self) -> dict[str, str]:
        return {
            "content-type": self.media_type,
            "content-disposition": f'attachment; filename="result.{self.extension}"',
        }


FILE_KINDS = {
    each.extension: each
    for each in (
        FileKind(
            extension="csv",
            format="CSVWithNames",
            media_type="text/csv; charset=utf-8",
            settings={
                "format_csv_null_representation": "",
                "output_format_csv_serialize_tuple_into_separate_columns": "0",
            },
            rewrite=for_spreadsheets,
        ),
        FileKind(
            extension="json",
            format="JSONEachRow",
            media_type="application/json",
            settings={
                "output_format_json_array_of_rows": "1",
                "output_format_json_quote_denormals": "1",
                "output_format_json_validate_utf8": "1",
            },
        ),
        FileKind(
            extension="parquet",
            format="Parquet",
            media_type="application/vnd.apache.parquet",
            settings={},
        ),
    )
}
