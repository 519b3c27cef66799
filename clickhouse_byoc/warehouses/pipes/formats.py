"""Groups the formats of pipes by how they name and omit fields."""

from collections.abc import Mapping

from clickhouse_byoc.contract.pipes.model import Pipe
from clickhouse_byoc.contract.pipes.sources import BucketSource

Settings = Mapping[str, str | int]
WITH_HEADER = ("CSVWithNames", "TabSeparatedWithNames")
BY_POSITION = ("CSV", "TabSeparated", "JSONAsObject")
"""Formats whose fields have no names."""
TABULAR = (*WITH_HEADER, "CSV", "TabSeparated")
TEXT_FORMATS = (*TABULAR, "JSONEachRow")
FORMAT_DEFAULTS: Settings = {
    "input_format_csv_skip_trailing_empty_lines": 1,
    "input_format_csv_allow_cr_end_of_line": 1,
    "input_format_tsv_skip_trailing_empty_lines": 1,
    "input_format_tsv_crlf_end_of_line": 1,
    "input_format_avro_allow_missing_fields": 1,
    "date_time_overflow_behavior": "throw",
}
ALLOW_MISSING = {
    "Parquet": "input_format_parquet_allow_missing_columns",
    "Avro": "input_format_avro_allow_missing_fields",
}
"""Formats whose files have a schema, with the setting that lets a file lack columns."""


def format_settings(pipe: Pipe) -> dict[str, str | int]:
    settings = {**FORMAT_DEFAULTS, **dict(pipe.format_options)}
    if isinstance(pipe.source, BucketSource) and pipe.source.delimiter:
        settings["format_csv_delimiter"] = pipe.source.delimiter
    if settings.get("format_csv_delimiter") in ("\t", " "):
        settings["input_format_csv_allow_whitespace_or_tab_as_delimiter"] = 1
    return settings
