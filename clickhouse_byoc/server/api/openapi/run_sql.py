"""The operation that runs SQL. It reads its request by itself, so its route shows none of this."""

from __future__ import annotations

from typing import Any

from clickhouse_byoc.server.api.describing import JSON
from clickhouse_byoc.server.api.openapi.common import KEY, SESSION
from clickhouse_byoc.server.api.query_files import FILE_KINDS

TEXT = {"type": "string"}
QUERY = {
    "format": "The format of the result, as ClickHouse names it. Default: `JSONEachRow`.",
    "database": "The default database.",
    "sql": "An INSERT whose rows are the body of the request.",
    "role": "`sql_console_read_only` runs the statement with fewer rights than the caller has.",
    "download": f"Sends the result as a file: {', '.join(FILE_KINDS)}.",
    "query_id": "A UUID for the query, with which you can follow it in `system.processes`.",
    "most_rows": "Ends the result after about this many rows.",
}
HEADERS = {"wake-service": "`true` wakes a sleeping service, and waits for it."}
SETTINGS = {"type": "object", "additionalProperties": TEXT, "description": "Of ClickHouse."}
STATEMENT = {
    "type": "object",
    "required": ["sql"],
    "properties": {"sql": TEXT, "database": TEXT, "settings": SETTINGS},
}
RUN_OPERATION: dict[str, Any] = {
    "security": [{KEY: []}, {SESSION: []}],
    "parameters": [
        {"name": name, "in": place, "description": text, "schema": TEXT}
        for place, texts in (("query", QUERY), ("header", HEADERS))
        for name, text in texts.items()
    ],
    "requestBody": {
        "required": True,
        "content": {
            JSON: {"schema": STATEMENT | {"examples": [{"sql": "SELECT version()"}]}},
            "application/octet-stream": {},
        },
    },
    "responses": {
        "200": {"description": "The result in the requested format.", "content": {"*/*": {}}},
        "206": {
            "description": "The service is asleep or stopped, and nothing was run.",
            "content": {JSON: {"schema": {"type": "object", "properties": {"data": TEXT}}}},
        },
    },
}
