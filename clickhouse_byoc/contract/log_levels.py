"""Levels that log lines name, as ClickHouse, JSON and logfmt write them."""

NAMED_LEVEL = (
    r'(?i)(?:<|"level": ?"|\blevel=)'
    r"(fatal|critical|error|warning|warn|notice|information|info|debug|trace)\b"
)
"""The pattern uses only syntax that Python and ClickHouse share."""
SHORT = {"information": "info", "warn": "warning"}
LEVELS = ("trace", "debug", "info", "notice", "warning", "error", "critical", "fatal")
"""Short names of the levels, from the least to the most severe."""
