"""Bodies of requests that create a pipe, and a status."""

from __future__ import annotations

import json

from pydantic.alias_generators import to_camel

from clickhouse_byoc.contract.pipes.status import FIGURES, IGNORED_FILES_NOTE, IGNORED_NOTE

LOGIN = {"username": "loader", "password": "hunter2"}
TABLE = {"database": "default", "table": "orders", "columns": [{"name": "id", "type": "UInt64"}]}
BROKERS = {
    "format": "JSONEachRow",
    "brokers": "192.0.2.1:9096, b2.corp:9096",
    "topics": "orders",
    "authentication": "SCRAM-SHA-512",
    "exactlyOnce": False,
}
KAFKA = {
    "name": "Orders",
    "source": {"kafka": BROKERS | {"credentials": LOGIN}},
    "destination": TABLE,
}
FILES = {
    "url": "https://acme-events.example.com/2026/*.csv",
    "format": "CSV",
    "authentication": "IAM_ROLE",
    "iamRole": "arn:aws:iam::111111111111:role/ClickHouseAccessRole-events",
}
BUCKET = {"name": "Files", "source": {"objectStorage": FILES}, "destination": TABLE}
EVERYTHING = {
    "phase": "Degraded",
    "reason": "SourceFailing",
    "message": "the bucket does not answer",
    **{to_camel(name): 1000 + index for index, name in enumerate(FIGURES)},
    "measuredAt": "2026-01-05T10:00:00Z",
    "badFiles": [{"path": "2026/b.csv", "error": "Cannot parse <b>input</b>. " * 20 + "At row 7."}],
    "overwrittenFiles": ["2026/today.csv"],
    "notes": {IGNORED_NOTE: "country", IGNORED_FILES_NOTE: json.dumps({"country": "2026/c.csv"})},
}
"""A status with every figure and every list."""
