"""Levels that log lines name, as ClickHouse, JSON and logfmt write them."""

NAMED_LEVEL = (
    r'(?i)(?:<|"level": ?"|\blevel=)'
    r"(fatal|critical|error|warning|warn|notice|information|info|debug|trace)\b"
)
"""In the syntax that Python and ClickHouse share."""
SHORT = {"information": "info", "warn": "warning"}
LEVELS = ("trace", "debug", "info", "notice", "warning", "error", "critical", "fatal")
"""By their short names, from the least to the most severe."""
